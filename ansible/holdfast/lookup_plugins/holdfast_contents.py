"""holdfast_contents - adds each file's bytes to a list of files, as base64.

Unlike the lookup `file', it preserves binary data and any encoding. It decrypts files from Ansible Vault.
"""
from __future__ import annotations

import base64
from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase


class LookupModule(LookupBase):
    def read(self, name: str, variables: Any) -> bytes:
        path = self.find_file_in_search_path(variables, "files", name, ignore_missing=True)
        if path is None:
            raise AnsibleLookupError(f"cannot find the file '{name}'\nhint: put it next to the playbook or in files/")
        plain = self._loader.get_real_file(path, decrypt=True)
        try:
            with open(plain, "rb") as file:
                return file.read()
        finally:
            self._loader.cleanup_tmp_file(plain)

    def load(self, term: Any, variables: Any) -> dict[str, Any]:
        entry = {"src": term} if isinstance(term, str) else dict(term)
        if ("src" in entry) == ("content" in entry):
            raise AnsibleLookupError(f"{entry.get('dest', 'each file')} needs either 'src' or 'content'")
        if entry.get("content", "") is None:
            raise AnsibleLookupError(f"the content of {entry.get('dest', 'a file')} has no value\nhint: write \"\" for an empty file")
        # Before version 2.19, Ansible converts a template's result to a list or dictionary if it looks like one.
        if isinstance(entry.get("content"), (dict, list)):
            raise AnsibleLookupError(f"the content of {entry.get('dest', 'a file')} is not text\n"
                                     "hint: add the filter 'to_json' or 'string'")
        data = self.read(entry["src"], variables) if "src" in entry else str(entry.pop("content")).encode()
        # Ansible masks a secret wherever it occurs in a result. The prefix keeps a short file from matching other text.
        return dict(entry, data="base64:" + base64.b64encode(data).decode())

    def run(self, terms: list[Any], variables: Any = None, **kwargs: Any) -> list[dict[str, Any]]:
        return [self.load(term, variables) for term in terms]
