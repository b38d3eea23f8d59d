"""Converts output to lines that are equal if both products mean the same, and validates XML."""
import functools
import re
from pathlib import Path

from lxml import etree

SCHEMAS = Path("/usr/share/pacemaker")

# These values depend on the time, the product's version or the order of events. Only their presence is compared.
MASKED = {"api-version", "request", "version", "epoch", "num_updates", "last-granted", "last-rc-change", "exec-time",
          "queue-time", "call", "call-id", "time", "completed", "validate-with", "dc-uuid"}
# These attributes record who wrote an element.
BOOKKEEPING = {"cib-last-written", "update-origin", "update-client", "update-user", "crm-debug-origin", "crm_feature_set"}
# The cluster sets these properties itself, at any time.
OWN_PROPERTIES = {"dc-version", "cluster-infrastructure", "cluster-name", "have-watchdog", "last-lrm-refresh"}
TEXT_MASKS = [
    (r"\w{3} \w{3} +\d+ \d\d:\d\d:\d\d \d{4}", "TIME"),
    (r"\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d(\.\d+)?( ?Z| ?[-+]\d\d:\d\d)?", "TIME"),
    (r"last-granted=['\"]?(\d+|TIME)['\"]?", "last-granted=TIME"),  # the quotes depend on Pacemaker's version
    (r"\(version .*?\)+", "(version)"),
]


def parse(text: str) -> etree._Element | None:
    try:
        return etree.fromstring(text.strip().encode(), etree.XMLParser(remove_comments=True))
    except etree.XMLSyntaxError:
        return None


def mask(text: str) -> str:
    for pattern, replacement in TEXT_MASKS:
        text = re.sub(pattern, replacement, text)
    return text


def text_lines(text: str) -> list[str]:
    return [" ".join(line.split()) for line in mask(text).splitlines() if line.strip()]


def is_ignored(element: etree._Element) -> bool:
    parent = element.getparent().tag
    return (parent == "cluster_property_set" and element.get("name") in OWN_PROPERTIES or
            parent == "configuration" and len(element) == 0 or
            parent == "status" and element.tag == "errors")  # each product has its own wording


def xml_lines(element: etree._Element, unordered: bool) -> list[str]:
    attributes = [name if name in MASKED else f"{name}={mask(value)!r}"
                  for name, value in sorted(element.items()) if name not in BOOKKEEPING]
    children = [xml_lines(child, unordered) for child in element if not is_ignored(child)]
    if unordered or element.tag in ("nodes", "configuration", "status"):
        children.sort()
    content = [lines(element.text, unordered) if element.text else [], *children]
    return [" ".join([element.tag, *attributes])] + ["  " + line for child in content for line in child]


def lines(text: str, unordered: bool = False) -> list[str]:
    if text.lstrip().startswith("<") and (root := parse(text)) is not None:
        return xml_lines(root, unordered)
    return sorted(text_lines(text)) if unordered else text_lines(text)


def configuration_lines(text: str) -> list[str]:
    root = parse(text)
    return text_lines(text) if root is None else xml_lines(next(root.iter("configuration"), root), False)


@functools.cache
def schema(name: str) -> etree.RelaxNG:
    return etree.RelaxNG(file=str(SCHEMAS / f"{name}.rng"))


def schema_errors(text: str) -> list[str]:
    """Returns nothing for output that has no schema."""
    root = parse(text)
    if root is None or root.tag not in ("pacemaker-result", "cib"):
        return []
    name = root.get("validate-with") if root.tag == "cib" else "api/api-result"
    if not (SCHEMAS / f"{name}.rng").exists():
        return [f"there is no schema {name}"]
    return [] if schema(name).validate(root) else [f"{name}.rng: {error.message}" for error in schema(name).error_log]
