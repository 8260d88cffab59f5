"""Merkle proofs (RFC 9162) and the C2SP formats: checkpoints, notes, proofs and policies."""

import re
from dataclasses import dataclass

import ed25519
from documents import Refused, from_base64, require, require_distinct, sha256

LOG_KEY, WITNESS_KEY, ML_DSA_KEY = b"\x01", b"\x04", b"\x06"
DECIMAL = "(0|[1-9][0-9]{0,15})"


def _fields(pattern: str, text: str, what: str) -> tuple[str, ...]:
    found = re.fullmatch(pattern, text)
    if found is None:
        raise Refused(f"malformed {what}")
    return found.groups()


def _hash(text: str) -> bytes:
    digest = from_base64(text)
    require(len(digest) == 32, "a hash does not have 32 bytes")
    return digest


def leaf_hash(data: bytes) -> bytes:
    return sha256(b"\x00" + data)


@dataclass
class Tree:
    size: int
    root: bytes

    def require_leaf(self, data: bytes, index: int, path: list[str]) -> None:
        """`path` is the audit path in hexadecimal."""
        require(index < self.size, "the index is outside the tree")
        node, last, siblings = leaf_hash(data), self.size - 1, path[::-1]
        while last > 0:
            # The last node of a level moves up unchanged if it has no sibling.
            if index % 2 == 1 or index < last:
                require(siblings, "the audit path is too short")
                sibling = bytes.fromhex(siblings.pop())
                node = sha256(b"\x01" + (sibling + node if index % 2 else node + sibling))
            index, last = index // 2, last // 2
        require(not siblings and node == self.root, "the audit path does not lead to the root")


class Checkpoint(Tree):
    def __init__(self, text: str) -> None:
        self.text = text
        self.origin, size, root = _fields(f"(.+)\n{DECIMAL}\n(.+)\n", text, "checkpoint")
        super().__init__(int(size), _hash(root))


class Key:
    """A verifier key (vkey) of a log or a witness."""

    def __init__(self, vkey: str, kind: bytes) -> None:
        self.vkey = vkey
        self.name, key_id, encoded = _fields(r"([^\s+]+)\+([0-9a-f]{8})\+(.+)", vkey, "vkey")
        typed = from_base64(encoded)
        self.id, self.public = bytes.fromhex(key_id), typed[1:]
        require(sha256(f"{self.name}\n".encode() + typed)[:4] == self.id, "wrong key id")
        if kind == WITNESS_KEY and typed[:1] == ML_DSA_KEY:
            raise NotImplementedError("witnesses with ML-DSA-44 keys")
        require(typed[:1] == kind and len(self.public) == 32, "wrong type of key")


class Note(Checkpoint):
    """A checkpoint with its signature lines."""

    def __init__(self, note: str) -> None:
        require(not re.search(r"[\x00-\x09\x0b-\x1f]", note), "control character in a note")
        text, lines = _fields(r"((?:.+\n)+)\n((?:.+\n)+)", note, "note")
        super().__init__(text)
        self.lines: list[tuple[str, bytes, bytes]] = []
        for line in lines.split("\n")[:-1]:
            name, encoded = _fields(r"— ([^\s+]+) (\S+)", line, "signature line")
            signature = from_base64(encoded)
            require(len(signature) > 4, "empty signature")
            self.lines.append((name, signature[:4], signature[4:]))

    def signatures_by(self, key: Key) -> list[bytes]:
        return [rest for name, key_id, rest in self.lines if (name, key_id) == (key.name, key.id)]


class Proof:
    """A tlog-proof that leads from `leaf` to its note. Who signed the note is not checked here."""

    def __init__(self, proof: str | None, leaf: bytes) -> None:
        layout = rf"c2sp\.org/tlog-proof@v1\nindex {DECIMAL}\n((?:.+\n)*)\n((?s:.*))"
        index, path, note = _fields(layout, proof or "", "or missing tlog-proof")
        self.index, self.note = int(index), Note(note)
        hashes = [_hash(line).hex() for line in path.split("\n")[:-1]]
        self.note.require_leaf(leaf, self.index, hashes)


class Policy:
    def __init__(self, text: str) -> None:
        require(not re.search(r"[\x00-\x08\x0b-\x1f\x7f]", text), "control character in a policy")
        self.logs: list[Key] = []
        self.witnesses: dict[str, Key] = {}
        self.groups: dict[str, tuple[int, list[str]]] = {}
        self.quorum = ""
        for line in text.split("\n"):
            words = re.findall(r"[^ \t]+", line)
            if words and not words[0].startswith("#"):
                self._define(words)
        require(self.quorum, "the policy has no quorum")
        require_distinct([key.public for key in self.logs], "log")
        require_distinct([key.public for key in self.witnesses.values()], "witness")
        require_distinct([name for _, names in self.groups.values() for name in names], "member")

    def _define(self, words: list[str]) -> None:
        defined = {"none", *self.witnesses, *self.groups}
        match words:
            case ["log", vkey] | ["log", vkey, _]:
                self.logs.append(Key(vkey, LOG_KEY))
            case ["witness", name, vkey] | ["witness", name, vkey, _] if name not in defined:
                self.witnesses[name] = Key(vkey, WITNESS_KEY)
            case ["group", name, threshold, *members] if name not in defined:
                threshold = {"any": "1", "all": str(len(members))}.get(threshold, threshold)
                needed = int(_fields(DECIMAL, threshold, "threshold")[0])
                require(1 <= needed <= len(members), "the threshold is out of range")
                require(set(members) <= defined - {"none"}, "undefined member")
                self.groups[name] = needed, members
            case ["quorum", name] if name in defined and not self.quorum:
                self.quorum = name
            case _:
                raise Refused("invalid line in a policy")

    def check_log_signature(self, note: Note) -> None:
        for key in [*self.logs, *self.witnesses.values()]:
            require(len(note.signatures_by(key)) <= 1, "two signatures by one key")
        keys = [key for key in self.logs if key.name == note.origin and note.signatures_by(key)]
        require(keys, "the log did not sign the checkpoint")
        for key in keys:
            for signature in note.signatures_by(key):
                valid = ed25519.verify(key.public, note.text.encode(), signature)
                require(valid, "invalid signature of the log")

    def check_proof_note(self, note: Note) -> None:
        """Unlike a seen note, that of a proof has no lines by unknown keys."""
        self.check_log_signature(note)
        known = {(key.name, key.id) for key in [*self.logs, *self.witnesses.values()]}
        signers = [(name, key_id) for name, key_id, _ in note.lines]
        require(set(signers) <= known, "a signature is by a key outside the policy")

    def cosigned_at(self, note: Note, revoked: set[bytes]) -> list[int]:
        """Requires the quorum. Returns the witnesses' times in milliseconds, earliest first."""
        times: dict[str, int] = {}
        for name, key in self.witnesses.items():
            for signature in note.signatures_by(key):
                seconds = int.from_bytes(signature[:8], "big")
                message = f"cosignature/v1\ntime {seconds}\n{note.text}".encode()
                require(ed25519.verify(key.public, message, signature[8:]), "invalid cosignature")
                if key.public not in revoked:
                    times.setdefault(name, seconds * 1000)
        satisfied = {"none", *times}
        for name, (needed, members) in self.groups.items():
            if len(satisfied.intersection(members)) >= needed:
                satisfied.add(name)
        require(self.quorum in satisfied, "too few witnesses cosigned")
        return sorted(times.values())
