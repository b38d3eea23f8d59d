"""Reads a keepalived.conf into a tree, and edits it line by line so that the rest keeps its original spelling."""
import glob
import re
from pathlib import Path

WORD = re.compile(r'"[^"]*"?|[#!].*|[{}]|[^\s"#!{}]+')
MAX_INCLUDE_DEPTH = 8


class Item:
    """One line, with the lines of its block."""

    def __init__(self, words, line, parent):
        self.words, self.line, self.parent = words, line, parent
        self.last_line = line
        self.children = []

    @property
    def keyword(self):
        return self.words[0]

    @property
    def name(self):
        return self.words[1].strip('"') if len(self.words) > 1 else ""

    def all(self, *keywords):
        return [child for child in self.children if child.keyword in keywords]

    def entries(self, *keywords):
        return [entry for block in self.all(*keywords) for entry in block.children]

    def value(self, keyword, default=None):
        found = self.all(keyword)
        return found[-1].name if found else default

    def number(self, keyword, default):
        try:
            return int(float(self.value(keyword, default)))
        except ValueError:
            return default

    def after(self, *keywords):
        """The word that follows one of the keywords in this line."""
        return next((following for word, following in zip(self.words, self.words[1:]) if word in keywords), None)

    def walk(self):
        for child in self.children:
            yield child
            yield from child.walk()


class Conf:
    def __init__(self, lines):
        self.lines = list(lines)
        self.root = parse(self.lines)

    def replace(self, item, words):
        opens = "{" in WORD.findall(self.lines[item.line])
        self.lines[item.line] = "    " + " ".join(words) + " {" * opens
        item.words = list(words)

    def remove(self, item):
        for line in range(item.line, item.last_line + 1):
            self.lines[line] = ""

    def append(self, block, *lines):
        self.lines[block.last_line] = "".join(f"    {line}\n" for line in lines) + self.lines[block.last_line]

    def text(self):
        return "\n".join(self.lines) + "\n"

    def copy(self):
        """A new tree, which reflects the edits."""
        return Conf(self.text().splitlines())


def parse(lines):
    root = block = Item([""], 0, None)
    for number, line in enumerate(lines):
        item = None
        for word in WORD.findall(line):
            if word[0] in "#!":
                break
            if word == "{" and block.children:
                block, item = block.children[-1], None
                block.last_line = len(lines) - 1
            elif word == "}":
                block.last_line = number
                block, item = block.parent or root, None
            elif item:
                item.words.append(word)
            else:
                item = Item([word], number, block)
                block.children.append(item)
    return root


def included(path, depth=0):
    for line in path.read_text(errors="replace").splitlines():
        words = line.split()
        if len(words) == 2 and words[0] == "include" and depth < MAX_INCLUDE_DEPTH:
            for name in sorted(glob.glob(str(path.parent / words[1]))):
                yield from included(Path(name), depth + 1)
        else:
            yield line


def load(path, node):
    """The file as that node reads it: with includes, `@node` conditions and one-line definitions resolved."""
    lines, definitions = [], {}
    for line in included(Path(path)):
        condition = re.match(r"\s*@(\^?)([\w.-]+)\s+(.*)", line)
        if condition:
            line = condition[3] if (condition[2] == node) != bool(condition[1]) else ""
        definition = re.match(r"\s*\$(\w+)=(.*)", line)
        if definition:
            definitions[definition[1]], line = definition[2].strip(), ""
        lines.append(re.sub(r"\$\{?(\w+)\}?", lambda use: definitions.get(use[1], use[0]), line))
    return Conf(lines)
