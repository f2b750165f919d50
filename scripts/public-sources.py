#!/usr/bin/env python3
"""Copies the sources for the Javadoc site, without what they show of internal types.

    public-sources.py TARGET SOURCE_FOLDER...

Some public classes implement an internal interface or extend an internal class, and the Javadoc tool cannot leave a supertype out. So
in the copy, such a supertype is replaced by the public one that it has itself. The methods that come from it, or that have an internal
type in their signature, become private. Only the declarations stay valid, which is all that the tool reads.
"""
import re
import sys
from pathlib import Path

HEADER = re.compile(r"^((?:\w+ )*(?:class|interface) \w+(?:<[^{]*?>)?)\s+((?:extends|implements)\s[^{]*?)\s*\{", re.M)
METHOD = re.compile(r"^  (?:public|protected) ([^=;{(]*?(\w+)\([^{;]*)", re.M)


def imports(text):
    return {name.rpartition(".")[2]: name for name in re.findall(r"^import ([\w.]+);", text, re.M)}


def supertypes(header, keyword):
    """Returns the types after "extends" or "implements", as they are written."""
    clause = header and re.search(rf"\b{keyword}\s(.*?)(\bimplements\b|$)", header.group(2), re.S)
    return re.findall(r"[\w.]+(?:<[^>]*>)?", clause.group(1)) if clause else []


def without_internals(text, sources):
    internal = {simple: name for simple, name in imports(text).items() if name.startswith("io.berth.") and ".internal." in name}
    inherited = set()
    header = HEADER.search(text)
    if header:
        kept = {"extends": [], "implements": []}
        parents = []
        for keyword, types in kept.items():
            for each in supertypes(header, keyword):
                name = internal.get(each.partition("<")[0])
                if name:
                    parents.append(sources[name])
                else:
                    types.append(each)
        for parent in parents:
            inherited.update(re.findall(r"^  (?![/ ]|public|private)[^=(\n]*?(\w+)\(", parent, re.M))
            for public in supertypes(HEADER.search(parent), "extends") + supertypes(HEADER.search(parent), "implements"):
                if not {public, imports(parent)[public]} & set(kept["implements"]):
                    kept["implements"].append(imports(parent)[public])
        clauses = [f"{keyword} {', '.join(types)}" for keyword, types in kept.items() if types]
        if parents:
            text = text.replace(header.group(0), " ".join([header.group(1), *clauses, "{"]))

    def hide_if_internal(method):
        is_internal = method.group(2) in inherited or internal.keys() & set(re.findall(r"\w+", method.group(1)))
        return "  private " + method.group(1) if is_internal else method.group(0)

    return METHOD.sub(hide_if_internal, text)


def main(target, folders):
    sources = {".".join(file.relative_to(folder).with_suffix("").parts): file.read_text(encoding="utf-8")
               for folder in map(Path, folders) for file in folder.rglob("*.java")}
    for name, text in sources.items():
        copy = Path(target, *name.split(".")).with_suffix(".java")
        copy.parent.mkdir(parents=True, exist_ok=True)
        is_public = ".internal." not in name and re.search(r"^(public|abstract) ", text, re.M)  # or a superclass of a public one
        copy.write_text(without_internals(text, sources) if is_public else text, encoding="utf-8")


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2:])
