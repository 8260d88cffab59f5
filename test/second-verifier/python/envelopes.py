"""Keys as JWKs, DSSE envelopes, and the log leaves that represent them."""

import ed25519
from documents import (
    Json,
    canonical,
    from_base64,
    from_base64url,
    parse,
    require,
    require_distinct,
    sha256,
    to_base64,
    to_base64url,
)

PAYLOAD_TYPES = {
    "KeyRing": "application/vnd.trustmonitor.keyring+json",
    "Batch": "application/vnd.trustmonitor.batch+json",
}
STATEMENT_TYPE = "application/vnd.in-toto+json"
# SubjectPublicKeyInfo of an Ed25519 key, up to the key itself (RFC 8410).
SPKI_PREFIX = bytes.fromhex("302a300506032b6570032100")


def thumbprint(key: bytes) -> str:
    jwk = {"crv": "Ed25519", "kty": "OKP", "x": to_base64url(key)}
    return to_base64url(sha256(canonical(jwk)))


def public_key(jwk: Json) -> bytes:
    key = from_base64url(jwk["x"])
    require(jwk["kid"] == thumbprint(key), "kid is not the key's thumbprint")
    require(ed25519.is_public_key(key), "invalid public key")
    return key


class Envelope:
    """A parsed envelope. Its `body` is only a claim until `verify` has returned."""

    def __init__(self, envelope: Json, kind: str) -> None:
        payload_type = PAYLOAD_TYPES.get(kind, STATEMENT_TYPE)
        require(envelope["payloadType"] == payload_type, "wrong payload type")
        payload = from_base64(envelope["payload"])
        self.body = parse(payload, kind)
        self.digest = sha256(payload).hex()
        self.kids: list[str] = [one["keyid"] for one in envelope["signatures"]]
        self._signatures = [from_base64(one["sig"]) for one in envelope["signatures"]]
        header = f"DSSEv1 {len(payload_type)} {payload_type} {len(payload)} "
        self._signed_bytes = header.encode() + payload
        self.signers: list[Json] = []

    def verify(self, allowed: list[Json]) -> None:
        require_distinct(self.kids, "signer")
        by_kid = {jwk["kid"]: jwk for jwk in allowed}
        for kid, signature in zip(self.kids, self._signatures):
            require(kid in by_kid, "signed by a key that may not sign this")
            key = public_key(by_kid[kid])
            require(ed25519.verify(key, self._signed_bytes, signature), "invalid signature")
        self.signers = [by_kid[kid] for kid in self.kids]

    def log_leaf(self) -> bytes:
        signatures = [
            {
                "content": to_base64(signature),
                "verifier": {
                    "keyDetails": "PKIX_ED25519",
                    "publicKey": {"rawBytes": to_base64(SPKI_PREFIX + from_base64url(jwk["x"]))},
                },
            }
            for jwk, signature in zip(self.signers, self._signatures, strict=True)
        ]
        digest = {"algorithm": "SHA2_256", "digest": to_base64(bytes.fromhex(self.digest))}
        spec = {"dsseV002": {"payloadHash": digest, "signatures": signatures}}
        return canonical({"apiVersion": "0.0.2", "kind": "dsse", "spec": spec})
