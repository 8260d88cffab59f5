"""Ed25519 verification (RFC 8032), with the stricter rules under Conventions."""

import hashlib
from functools import lru_cache

P = 2**255 - 19
ORDER = 2**252 + 27742317777372353535851937790883648493
D = -121665 * pow(121666, -1, P) % P

# Extended coordinates X, Y, Z, T.
Point = tuple[int, int, int, int]
IDENTITY: Point = (0, 1, 1, 0)
ENCODED_IDENTITY = (1).to_bytes(32, "little")
ENCODED_BASE = (4 * pow(5, -1, P) % P).to_bytes(32, "little")


@lru_cache(maxsize=256)
def is_public_key(key: bytes) -> bool:
    """Whether this is the canonical encoding of a point of prime order."""
    if key == ENCODED_IDENTITY or _decode(key) is None:
        return False
    return _encode(_multiply(key, ORDER)) == ENCODED_IDENTITY


@lru_cache(maxsize=16_384)
def verify(key: bytes, message: bytes, signature: bytes) -> bool:
    r, s = signature[:32], int.from_bytes(signature[32:], "little")
    if len(signature) != 64 or s >= ORDER or r == ENCODED_IDENTITY or not is_public_key(key):
        return False
    k = int.from_bytes(hashlib.sha512(r + key + message).digest(), "little")
    # [S]B - [k]A is in the prime-order group, so equal bytes prove that R is, and is canonical.
    return _encode(_add(_multiply(ENCODED_BASE, s), _multiply(key, -k % ORDER))) == r


def _add(left: Point, right: Point) -> Point:
    (x1, y1, z1, t1), (x2, y2, z2, t2) = left, right
    a, b = (y1 - x1) * (y2 - x2) % P, (y1 + x1) * (y2 + x2) % P
    c, d = 2 * D * t1 * t2 % P, 2 * z1 * z2 % P
    e, f, g, h = b - a, d - c, d + c, b + a
    return e * f % P, g * h % P, f * g % P, e * h % P


def _encode(point: Point) -> bytes:
    inverse = pow(point[2], -1, P)
    x, y = point[0] * inverse % P, point[1] * inverse % P
    return (y | (x & 1) << 255).to_bytes(32, "little")


def _decode(encoded: bytes) -> Point | None:
    sign, y = divmod(int.from_bytes(encoded, "little"), 2**255)
    square = (y * y - 1) * pow(D * y * y + 1, -1, P) % P
    x = pow(square, (P + 3) // 8, P)
    if x * x % P != square:
        x = x * pow(2, (P - 1) // 4, P) % P
    if x & 1 != sign:
        x = -x % P
    point = (x, y, 1, x * y % P)
    return point if x * x % P == square and _encode(point) == encoded else None


@lru_cache(maxsize=64)
def _multiples(encoded: bytes) -> list[list[Point]]:
    """Row i, column j is j * 16**i times the point: a few keys verify all signatures."""
    point = _decode(encoded)
    assert point is not None
    rows = []
    for _ in range(64):
        row = [IDENTITY]
        for _ in range(16):
            row.append(_add(row[-1], point))
        point = row.pop()
        rows.append(row)
    return rows


def _multiply(encoded: bytes, scalar: int) -> Point:
    total = IDENTITY
    for row in _multiples(encoded):
        scalar, digit = divmod(scalar, 16)
        total = _add(total, row[digit])
    return total
