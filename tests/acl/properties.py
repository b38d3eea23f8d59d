"""properties.py FIRST-SEED ROUNDS - random roles, and random edits through commands, cibadmin and the web server.

tests/lab/t/acl.sh runs this as root on a node that has configuration.crm.  Each round has its own seed, and checks:
- Whatever the user may not write is unchanged after each edit.
- No output contains a marker (mark01 and so on) that the user may not read.
- Holdfast's cibadmin makes no change that Pacemaker's cibadmin denies on a CIB_file.
"""
import collections
import copy
import http.client
import os
import random
import re
import subprocess
import sys
import urllib.parse

from lxml import etree

USER = "rand"
CIBADMIN, PACEMAKER = "/usr/libexec/holdfast/compat/cibadmin", "/usr/sbin/cibadmin"
PERMISSION_DENIED = 4
CONTAINERS = {"cluster_property_set", "instance_attributes", "meta_attributes", "utilization", "operations",
              "rsc_defaults", "op_defaults", "tags", "alerts"}
COMMANDS = """resource stop {r}; resource start {r}; resource unmanage {r}; resource ban {r} n1; resource clear app;
    resource param {r} set fake {new}; resource param {r} delete fake; resource meta {r} delete note;
    configure delete {r}; configure delete chain; configure delete log; configure delete cib-bootstrap-options;
    configure rename {r} {new}; configure tag {new}: {r}; configure clone {new} {r}; configure modgroup pair add {r};
    configure modgroup pair remove first; configure primitive {new} ocf:heartbeat:Dummy; configure location {new} {r} 5: n1;
    configure property note={new}; configure property enable-acl=false; configure op_defaults timeout=30s;
    configure acl_group haclient bystander; node standby n1; node attribute n1 set rack {new};
    web token {new} operate""".split(";")
ACTIONS = [("node/" + action, {"node": "n1"}) for action in ("standby", "online", "maintenance", "ready")]
ACTIONS += [("resource/clear", {"resource": "app"})]
QUERIES = """configure show; --json configure show; configure diff {revision}; configure history; history; history story;
    --json status full; explain {r}; resource param {r} show; resource operations; --json simulate; metrics;
    export -""".split(";")
PAGES = ["/", "/metrics", "/api/v1/status", "/api/v1/explain?resource={r}", "/api/v1/simulate", "/api/v1/history/story"]
counts = collections.Counter()


def run(*words, user=None, **more):
    account = {"user": user, "group": "haclient", "extra_groups": []} if user else {}
    done = subprocess.run(words, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          cwd="/", timeout=300, **account, **more)
    assert done.returncode >= 0, f"{words} crashed: {done.stdout}"
    return done


def text(element):
    return etree.tostring(element, encoding="unicode", with_tail=False)


def current():
    return etree.fromstring(run(CIBADMIN, "-Q", check=True).stdout.encode(), etree.XMLParser(remove_blank_text=True))


class Browser:
    def __init__(self):
        self.cookie = ""
        self.ask("/login", {"user": USER, "password": USER})
        self.proof = re.search(r"name=proof value='(\w+)'", self.ask("/"))[1]

    def ask(self, path, form=None):
        connection = http.client.HTTPConnection("localhost", 7480, timeout=300)
        headers = {"Cookie": self.cookie, "Content-Type": "application/x-www-form-urlencoded"}
        connection.request("POST" if form else "GET", path, form and urllib.parse.urlencode(form), headers)
        response = connection.getresponse()
        self.cookie = self.cookie or response.getheader("Set-Cookie").split(";")[0]
        return response.read().decode()


# --- the model: the rules of doc/access.md and holdfast(8), written independently of the daemon ---

def rights(cib, rules):
    """Maps each element of the configuration to 'deny', 'write' or 'read'."""
    own = {element: kind for kind in ("read", "write", "deny") for its_kind, xpath in rules if its_kind == kind
           for element in cib.xpath(xpath)}
    return {element: next((own[each] for each in (element, *element.iterancestors()) if each in own), "deny")
            for element in cib.find("configuration").iter()}


def is_container(element):
    return element.tag in CONTAINERS and len(element) > 0 and set(element.attrib) <= {"id"}


def identity(element):
    return tuple((each.tag, each.get("id")) for each in element.iterancestors()), element.tag, frozenset(element.items())


def check_writes(before, after, rules):
    for one, other in (before, after), (after, before):
        present = {identity(element): element for element in other.iter()}
        for element, right in rights(one, rules).items():
            counterpart = present.get(identity(element))
            if right != "write" and counterpart is None:
                assert is_container(element), f"changed without permission: {text(element)}"
            elif right != "write":
                ours, theirs = ([identity(child) for child in parent] for parent in (element, counterpart))
                assert [x for x in ours if x in theirs] == [x for x in theirs if x in ours], f"reordered: {text(element)}"
    if len(after.xpath("//*[@id='holdfast-web-tokens']/*")) > len(before.xpath("//*[@id='holdfast-web-tokens']/*")):
        assert set(rights(before, rules).values()) == {"write"}, "a restricted user created a token"


def removes_free_container(before, after, rules):
    """Pacemaker lets the user remove only the content.  holdfast(8) lists this difference."""
    present = {identity(element) for element in after.iter()}
    return any(right != "write" and identity(element) not in present for element, right in rights(before, rules).items())


def check_reads(cib, rules, output):
    for element, right in rights(cib, rules).items():
        for marker in re.findall(r"mark\d\d", " ".join(element.values())):
            assert right != "deny" or marker not in output, f"{marker} is shown: {output}"
            counts["markers hidden"] += right == "deny"
            counts["markers shown"] += marker in output


def pacemaker_denies(cib, words):
    cib = copy.deepcopy(cib)
    cib.attrib.clear()
    cib.attrib.update({"admin_epoch": "0", "epoch": "1", "num_updates": "0", "validate-with": "pacemaker-3.9"})
    cib.find("status").clear()
    etree.ElementTree(cib).write("/root/pacemaker.xml")
    status = run(PACEMAKER, *words, env={**os.environ, "CIB_file": "/root/pacemaker.xml", "CIB_user": USER}).returncode
    counts["Pacemaker permits"] += status == 0
    counts["Pacemaker denies"] += status == PERMISSION_DENIED
    return status == PERMISSION_DENIED


# --- random input ---

def random_rules(dice, cib):
    rules = dice.choice([[], [("read", "/cib")], [("read", "/cib")], [("write", "/cib")], [("write", "/cib")]])
    for _ in range(dice.randint(1, 8)):
        element = dice.choice(cib.xpath("configuration//*[not(contains(@id, 'mark'))]"))
        named = f"//{element.tag}[@id='{element.get('id')}']" if element.get("id") else f"//{element.tag}"
        xpath = dice.choice([named, named, named + "/*", f"//{element.tag}", f"//{element.getparent().tag}",
                             f"//nvpair[@name='{dice.choice(['fake', 'note', 'target-role', 'standby', 'enable-acl'])}']"])
        rules.append((dice.choice(["read", "write", "write", "deny", "deny"]), xpath))
    return rules


def random_cibadmin(dice, cib, names):
    element = dice.choice(cib.xpath("configuration/*[not(self::nodes or self::acls)]//*[@id and not(contains(@id, 'mark'))]"))
    pair = dice.choice(cib.xpath("//nvpair[@name='fake' or @name='note']/@id") or ["none"])
    delete = ["-D", "-X", f"<{element.tag} id='{element.get('id')}'/>"]
    words = dice.choice([
        delete, delete, delete,
        ["-M", "-X", f"<nvpair id='{pair}' value='{{new}}'/>"],
        ["-M", "-X", f"<nvpair id='{pair}' name='{{new}}'/>"],
        ["-M", "-X", "<primitive id='{r}' description='{new}'/>"],
        ["-M", "-X", "<primitive id='{r}'><meta_attributes id='{new}'/></primitive>"],
        ["-M", "-X", "<primitive id='{r}'><meta_attributes id='{new}'>"
                     "<nvpair id='{new}-1' name='target-role' value='Stopped'/></meta_attributes></primitive>"],
        ["-M", "-X", "<tag id='retired'><obj_ref id='{r}'/></tag>"],
        ["-M", "-X", "<alert id='log'><select><select_nodes/></select></alert>"],
        ["-R", "-X", "<primitive id='{r}' class='ocf' provider='heartbeat' type='Dummy'/>"],
        ["-C", "-o", "tags", "-X", "<tag id='{new}'><obj_ref id='{r}'/></tag>"],
        ["-C", "-o", "constraints", "-X", "<rsc_location id='{new}' rsc='{r}' node='n1' score='1'/>"],
    ])
    return [word.format(**names) for word in words]


def install(base, rules):
    configuration = copy.deepcopy(base.find("configuration"))
    role = etree.SubElement(configuration.find("acls"), "acl_role", id="random")
    for number, (kind, xpath) in enumerate(rules):
        etree.SubElement(role, "acl_permission", id=f"random-{number}", kind=kind, xpath=xpath)
    etree.SubElement(etree.SubElement(configuration.find("acls"), "acl_target", id=USER), "role", id="random")
    done = run(CIBADMIN, "-R", "-X", text(configuration))
    assert done.returncode == 0, done.stdout
    return current()


def policy(cib):
    return [text(element) for element in cib.xpath("//acls | //nvpair[@name='enable-acl']")]


def play(seed, base, browser, log):
    dice = random.Random(seed)
    rules = random_rules(dice, base)
    log.append(rules)
    before = install(base, rules)
    for step, entrance in enumerate(["command", "cibadmin"] * 3 + ["web"]):
        names = {"r": dice.choice(["db", "app", "web", "first", "spare"]), "new": f"new{step}",
                 "revision": int(before.get("epoch")) - dice.randint(1, 3)}
        if entrance == "command":
            log.append(dice.choice(COMMANDS).format(**names).split())
            output = run("holdfast", "--force", *log[-1], user=USER).stdout
        elif entrance == "cibadmin":
            log.append(random_cibadmin(dice, before, names))
            output = run(CIBADMIN, *log[-1], user=USER).stdout
        else:
            log.append(dice.choice(ACTIONS))
            output = browser.ask("/do/" + log[-1][0], {**log[-1][1], "proof": browser.proof})
        after = current()
        changed = text(before.find("configuration")) != text(after.find("configuration"))
        counts[entrance + (" changes" if changed else " changes nothing")] += 1
        check_writes(before, after, rules)
        check_reads(before, rules, output)
        if entrance == "cibadmin" and (changed or counts["Pacemaker denies"] == 0):
            if pacemaker_denies(before, log[-1]) and changed:
                assert removes_free_container(before, after, rules), "Pacemaker denies this change"
        before = after if policy(before) == policy(after) else install(base, rules)
    check_reads(before, rules, run(CIBADMIN, "-Q", user=USER).stdout)
    for query in dice.sample(QUERIES, 3):
        log.append(query.format(**names).split())
        check_reads(before, rules, run("holdfast", *log[-1], user=USER).stdout)
    log.append(dice.choice(PAGES).format(**names))
    check_reads(before, rules, browser.ask(log[-1]))


def main(first, rounds):
    base = current()
    install(base, [("read", "/cib")])
    browser = Browser()
    failures = 0
    for seed in range(first, first + rounds):
        log = []
        try:
            play(seed, base, browser, log)
        except AssertionError as error:
            failures += 1
            print(f"seed {seed}: {error}\n  rules: {log[0]}\n  last step: {log[-1]}")
    run(CIBADMIN, "-R", "-X", text(base.find("configuration")), check=True)
    print(dict(sorted(counts.items())))
    missing = [outcome for outcome in ("command changes", "cibadmin changes", "web changes", "markers hidden", "markers shown",
                                       "Pacemaker permits", "Pacemaker denies") if counts[outcome] == 0]
    if failures or (missing and rounds >= 20):
        sys.exit(f"{failures} rounds failed; outcomes that never occurred: {missing}")


main(int(sys.argv[1]), int(sys.argv[2]))
