#!/usr/bin/env python3
"""Checks evidence files and response certificates of a Xinqiao ledger, and shares no code with the program that makes them.

    verify.py FILE --trust TRUST    exit 0: proven; 3: not proven, and why; 2: wrong usage, or no evidence file
    verify.py --list < PAIRS        one verdict a line, for lines of FILE, a tab, TRUST
    verify.py --unsigned < PAIRS    the same, without a look at who has signed what decisions rested on [8.4]

It was written from ledger/FORMAT.md and what that cites, with Python's standard library alone, to hold the text to its
promise that someone else can. What the text did not say was added there. Numbers in brackets are its sections.
"""

import base64
import binascii
import contextlib
import functools
import hashlib
import json
import re
import struct
import sys
import unicodedata
from datetime import datetime, timedelta, timezone


class NotProven(Exception):
    """Why a file is not proven: a name from the list in section 8, and what went wrong."""

    def __init__(self, reason, detail=""):
        super().__init__(reason + (": " + detail if detail else ""))
        self.reason = reason


class Malformed(Exception):
    """Bytes that are not what their format says. Who reads them names the reason."""


class NotEvidence(Exception):
    """A file of another kind, or none."""


def need(condition, reason, detail=""):
    if not condition:
        raise NotProven(reason, detail)


def must(condition, detail):
    if not condition:
        raise Malformed(detail)


# --- SM3 (GB/T 32905) and SM2 (GB/T 32918) -----------------------------------------------------------------------------

MASK = 0xFFFFFFFF


def rol(x, n):
    n %= 32
    return ((x << n) | (x >> (32 - n))) & MASK


SM3_T = [rol(0x79CC4519 if j < 16 else 0x7A879D8A, j) for j in range(64)]
SM3_IV = (0x7380166F, 0x4914B2B9, 0x172442D7, 0xDA8A0600, 0xA96F30BC, 0x163138AA, 0xE38DEE4D, 0xB0FB0E4E)


def sm3_block(v, block):
    w = list(struct.unpack(">16I", block))
    for j in range(16, 68):
        x = w[j - 16] ^ w[j - 9] ^ rol(w[j - 3], 15)
        w.append(x ^ rol(x, 15) ^ rol(x, 23) ^ rol(w[j - 13], 7) ^ w[j - 6])
    a, b, c, d, e, f, g, h = v
    for j in range(64):
        a12 = ((a << 12) | (a >> 20)) & MASK
        s = (a12 + e + SM3_T[j]) & MASK
        ss1 = ((s << 7) | (s >> 25)) & MASK
        if j < 16:
            ff, gg = a ^ b ^ c, e ^ f ^ g
        else:
            ff, gg = (a & b) | (a & c) | (b & c), (e & f) | (~e & MASK & g)
        tt1 = (ff + d + (ss1 ^ a12) + (w[j] ^ w[j + 4])) & MASK
        tt2 = (gg + h + ss1 + w[j]) & MASK
        a, b, c, d = tt1, a, ((b << 9) | (b >> 23)) & MASK, c
        e, f, g, h = tt2 ^ rol(tt2, 9) ^ rol(tt2, 17), e, ((f << 19) | (f >> 13)) & MASK, g
    return tuple(x ^ y for x, y in zip(v, (a, b, c, d, e, f, g, h)))


@functools.lru_cache(maxsize=1 << 14)
def sm3(data):
    if len(data) > 64 and "sm3" in hashlib.algorithms_available:  # OpenSSL's; short inputs keep the fallback tested
        return hashlib.new("sm3", data).digest()
    padded = data + b"\x80" + bytes(-(len(data) + 9) % 64) + struct.pack(">Q", 8 * len(data))
    v = SM3_IV
    for i in range(0, len(padded), 64):
        v = sm3_block(v, padded[i:i + 64])
    return struct.pack(">8I", *v)


P = 0xFFFFFFFEFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFF00000000FFFFFFFFFFFFFFFF
A = P - 3
B = 0x28E9FA9E9D9F5E344D5A9E4BCF6509A7F39789F515AB8F92DDBCBD414D940E93
N = 0xFFFFFFFEFFFFFFFFFFFFFFFFFFFFFFFF7203DF6B21C6052B53BBF40939D54123
G = (0x32C4AE2C1F1981195F9904466A39C9948FE30BBFF2660BE1715A4589334C74C7,
     0xBC3736A2F4F6779C59BDCEE36B692153D0A9877CC62A474002DF32E52139F0A0)


def double(p):
    """Doubles a point (x, y, z), which stands for (x/z², y/z³); z = 0 is the point at infinity."""
    x, y, z = p
    yy = y * y % P
    s = 4 * x * yy % P
    zz = z * z % P
    m = 3 * (x - zz) * (x + zz) % P
    x3 = (m * m - 2 * s) % P
    return x3, (m * (s - x3) - 8 * yy * yy) % P, 2 * y * z % P


def add(p, q):
    if p[2] == 0:
        return q
    if q[2] == 0:
        return p
    x1, y1, z1 = p
    x2, y2, z2 = q
    zz1, zz2 = z1 * z1 % P, z2 * z2 % P
    u1, u2 = x1 * zz2 % P, x2 * zz1 % P
    s1, s2 = y1 * zz2 * z2 % P, y2 * zz1 * z1 % P
    h, r = (u2 - u1) % P, (s2 - s1) % P
    if h == 0:
        return double(p) if r == 0 else (1, 1, 0)
    hh = h * h % P
    hhh, v = h * hh % P, u1 * hh % P
    x3 = (r * r - hhh - 2 * v) % P
    return x3, (r * (v - x3) - s1 * hhh) % P, z1 * z2 * h % P


@functools.lru_cache(maxsize=256)
def multiples(x, y):
    """0 to 15 times a point."""
    table = [(1, 1, 0), (x, y, 1)]
    while len(table) < 16:
        table.append(add(table[-1], table[1]))
    return table


def on_curve(x, y):
    return x < P and y < P and (y * y - (x * x * x + A * x + B)) % P == 0


@functools.lru_cache(maxsize=1 << 14)
def sm2_verify(key, message, signature):
    """key is 65 bytes, signature r and s of 32 bytes each."""
    if len(key) != 65 or key[0] != 4 or len(signature) != 64:
        return False
    x, y = int.from_bytes(key[1:33], "big"), int.from_bytes(key[33:], "big")
    r, s = int.from_bytes(signature[:32], "big"), int.from_bytes(signature[32:], "big")
    t = (r + s) % N
    if not on_curve(x, y) or not 0 < r < N or not 0 < s < N or t == 0:
        return False
    signer = b"1234567812345678"
    curve = b"".join(v.to_bytes(32, "big") for v in (A, B) + G)
    z = sm3(struct.pack(">H", 8 * len(signer)) + signer + curve + key[1:])
    e = int.from_bytes(sm3(z + message), "big")
    of_g, of_key, p = multiples(*G), multiples(x, y), (1, 1, 0)
    for shift in range(252, -4, -4):  # s·G + t·key, four bits of both at a time
        p = double(double(double(double(p))))
        p = add(add(p, of_g[s >> shift & 15]), of_key[t >> shift & 15])
    if p[2] == 0:
        return False
    return (e + p[0] * pow(p[2], -2, P) % P) % N == r


def preimage(domain, data):
    return b"SM-1\0" + domain.encode() + b"\0" + data


# --- Deterministic CBOR [1] --------------------------------------------------------------------------------------------

def cbor(data):
    """Decodes one item, of which data must be the one deterministic encoding."""
    must(len(data) <= 4194304, "too large")
    value, end = cbor_item(data, 0, 0)
    must(end == len(data), "bytes after the end")
    return value


def cbor_item(data, pos, depth):
    must(pos < len(data) and depth <= 16, "truncated, or too deep")
    major, info = data[pos] >> 5, data[pos] & 31
    pos += 1
    if major == 7:
        must(info in (20, 21, 22), "a simple value that no format has")
        return {20: False, 21: True, 22: None}[info], pos
    must(info < 28 and major != 6, "a tag or an indefinite length")
    n = info
    if info >= 24:
        size = 1 << (info - 24)
        must(pos + size <= len(data), "truncated")
        n = int.from_bytes(data[pos:pos + size], "big")
        must(n >= (24 if size == 1 else 1 << (4 * size)), "not the shortest form")
        pos += size
    if major < 2:
        return (n if major == 0 else -1 - n), pos
    if major < 4:
        must(pos + n <= len(data), "truncated")
        part = data[pos:pos + n]
        try:
            return (part if major == 2 else part.decode()), pos + n
        except UnicodeDecodeError:
            raise Malformed("text that is not UTF-8") from None
    must(n <= len(data), "truncated")
    if major == 4:
        items = []
        for _ in range(n):
            item, pos = cbor_item(data, pos, depth + 1)
            items.append(item)
        return items, pos
    return cbor_map(data, pos, depth, n)


def cbor_map(data, pos, depth, n):
    result, before = {}, b""
    for _ in range(n):
        start = pos
        key, pos = cbor_item(data, pos, depth + 1)
        must(type(key) in (int, str) and data[start:pos] > before, "keys that are neither number nor text, or not in order")
        before = data[start:pos]
        result[key], pos = cbor_item(data, pos, depth + 1)
    return result, pos


# What a value has to be is a function that refuses another, or a dict of them for a map.

class Opt:
    """A key that is absent when its value is zero or empty."""

    def __init__(self, check):
        self.check = check


def conform(value, check):
    if not isinstance(check, dict):
        check(value)
        return value
    must(type(value) is dict and not value.keys() - check.keys(), "no map, or an unknown key")
    for key, inner in check.items():
        if isinstance(inner, Opt):
            if key not in value:
                continue
            must(value[key] or type(value[key]) is dict, "key %d is there and empty" % key)
            inner = inner.check
        must(key in value, "key %d is missing" % key)
        conform(value[key], inner)
    return value


def text(v):
    must(type(v) is str, "no text")


def integer(v):
    must(type(v) is int and -1 << 63 <= v < 1 << 63, "no integer")


def below(bits):
    def check(v):
        must(type(v) is int and 0 <= v < 1 << bits, "no number of %d bits" % bits)
    return check


def blob(v):
    must(v is None or type(v) is bytes, "no byte string")


def exactly(n):
    def check(v):
        must(type(v) is bytes and len(v) == n, "no byte string of %d" % n)
    return check


def among(*values):
    def check(v):
        must(type(v) is type(values[0]) and v in values, "not among the values")
    return check


def matching(pattern):
    def check(v):
        must(type(v) is str and re.fullmatch(pattern, v, re.ASCII), "not of the form " + pattern)
    return check


def some(n):
    def check(v):
        exactly(n)(v)
        must(any(v), "zeros, which are left out")
    return check


def from_text(check):
    def check_all(v):
        must(v is None or type(v) is dict and all(type(key) is str for key in v), "no map from text")
        for item in (v or {}).values():
            check(item)
    return check_all


def many(check, least=0, most=1 << 20):
    def check_all(v):
        v = [] if v is None else v
        must(type(v) is list and least <= len(v) <= most, "no list, or too short or long")
        for item in v:
            conform(item, check)
    return check_all


def slot(v):
    must(type(v) is list and len(v) == 2, "no pair of key and version")
    text(v[0])
    below(64)(v[1])


def named(v):
    must(type(v) is list and len(v) == 3, "no type, key and version")
    below(8)(v[0])
    slot(v[1:])


def seen(v):
    conform(v, {1: below(64), 2: below(64)})
    must(any(v.values()), "nothing was seen")


HASH, ID, SIGNATURE = exactly(32), exactly(16), exactly(64)
DEPT = matching("[a-z][a-z0-9-]{1,31}")
ZERO, NO_ID, YEAR_10000 = bytes(32), bytes(16), 253402300800
NUMBER, COUNT, CODE = below(64), below(32), below(8)

ACCESS = {1: DEPT, 2: DEPT, 3: matching("[a-z][a-z0-9_-]{0,63}"), 4: among(1, 2, 3), 5: many(slot, 13, 13), 6: HASH, 7: HASH,
          8: HASH, 9: ID, 10: ID, 11: CODE, 12: matching(r"\d{4}-(0[1-9]|1[0-2])"), 13: ID}
FACT = {1: among(*range(1, 33)), 2: text, 3: among(1, 2, 3), 4: Opt(DEPT), 5: Opt(DEPT), 6: Opt(integer), 7: Opt(integer),
        8: Opt(COUNT), 9: Opt(blob), 10: HASH, 11: Opt(NUMBER), 12: Opt(NUMBER), 13: Opt(among(True))}
ENTRY = {1: among("SM-1"), 2: among(*range(1, 9)), 3: ID, 4: DEPT, 5: integer,
         6: Opt(ACCESS),
         7: Opt({1: DEPT, 2: many(ID, 1, 256), 3: Opt(among("destroyed", "anonymised", "archived"))}),
         8: Opt(FACT),
         9: Opt({1: among("search", "show", "export"), 2: HASH, 3: COUNT}),
         10: Opt({1: blob, 2: many(NUMBER, 1)}),
         11: Opt({1: DEPT, 2: integer, 3: integer, 4: NUMBER, 5: HASH}),
         12: Opt({1: DEPT, 2: ID, 3: among(1, 2, 3, 4)}),
         13: Opt({1: DEPT, 2: HASH, 3: Opt(blob)})}
CERTIFICATES = {1: blob, 2: blob, 3: Opt(many({1: blob, 2: blob}, 1, 16)), 4: Opt(among(True))}
RECOVERY = {1: DEPT, 2: NUMBER, 3: HASH, 4: NUMBER, 5: NUMBER, 6: many(DEPT, 1, 16), 7: text}
FRAME = {1: blob, 2: SIGNATURE, 3: many(HASH, 1, 256)}
FRAME_BODY = {1: among("SM-1"), 2: text, 3: DEPT, 4: HASH, 5: NUMBER, 6: HASH, 7: HASH, 8: COUNT}
LEAF = {1: blob, 2: HASH, 3: COUNT, 4: integer, 5: among(1, 2, 3), 6: among(*range(14), *range(32, 37)), 7: NUMBER}
BODY = {1: HASH, 2: text, 3: {1: text, 2: text, 3: Opt(text), 4: Opt(text), 5: Opt(text)}, 4: many({1: text, 2: CODE, 3: Opt(text)}), 5: text, 6: text, 7: text,
        8: text, 9: Opt(text), 10: Opt(text), 11: Opt(many({1: text, 2: Opt(text), 3: Opt(text)})), 12: Opt(blob), 13: Opt(text), 14: Opt(many(text)),
        15: Opt(many(named)), 16: Opt(seen), 17: Opt(text), 18: Opt(integer), 19: Opt(NUMBER), 30: Opt(among(True))}

MEMBER = {1: text, 2: text, 3: text, 4: among(True, False), 5: text, 6: text, 7: Opt(many({1: text, 2: text, 3: text, 4: Opt(integer)})),
          8: Opt({1: text, 2: text}), 9: Opt(text)}
SIGNED = {1: blob, 2: SIGNATURE}
PERSON = {1: text, 2: Opt(text), 3: HASH, 4: Opt(some(65)), 5: Opt(integer), 6: Opt(some(64)), 7: Opt(text)}
REQUEST = {1: text, 2: text, 3: ID, 4: HASH, 5: text, 6: text, 7: HASH, 8: HASH, 9: text, 10: BODY[3], 11: BODY[4], 12: text, 13: text,
           14: {1: text, 2: Opt(text), 3: HASH}, 15: PERSON, 16: Opt({1: text, 2: blob, 3: HASH, 4: Opt(many({1: blob, 2: HASH}))}), 17: ID, 18: text,
           19: integer, 20: integer, 21: Opt(NUMBER), 22: Opt(from_text(text)), 23: Opt(PERSON), 24: Opt(text),
           25: Opt(from_text(text)), 26: Opt({1: HASH, 2: HASH, 3: NUMBER, 4: NUMBER, 5: Opt(many(HASH, 1))}),
           27: Opt({1: text, 2: integer}), 30: Opt(among(True)), 31: Opt({1: ID, 2: blob})}
BUNDLE = {1: blob, 2: from_text(blob), 3: many({1: text, 2: SIGNATURE})}
MANIFEST = {1: among("SM-1"), 2: text, 3: text, 4: text, 5: NUMBER, 6: HASH, 7: integer, 8: integer,
            9: among(1), 10: from_text(HASH),
            11: Opt(HASH)}
TREE_PART = {1: Opt(many(HASH, 16, 16)), 2: Opt(many(HASH, 1)), 3: Opt(blob)}
ROSTER = {1: among("SM-1"), 2: many(HASH)}


def read(data, check):
    must(data is not None, "nothing there")
    return conform(cbor(data), check)


def read_leaf(data):
    """A leaf [4] and its entry [2]."""
    leaf = read(data, LEAF)
    must((leaf[5] == 1) == (leaf[6] == 0), "a result and a slot that do not fit")
    must(len(leaf[1] or b"") <= 131072, "an entry that is too large")
    entry = read(leaf[1], ENTRY)
    must(entry[3] != NO_ID, "an entry without id")
    must([k for k in entry if k > 5] == [entry[2] + 5], "an entry with another content than its kind")
    further = {1: check_access, 3: check_fact, 5: check_clock, 6: check_denials, 7: check_erasure,
               8: check_statement}.get(entry[2])
    if further:
        further(entry[entry[2] + 5], entry[4])
    return leaf, entry


def check_statement(statement, author):
    must(statement[2] != ZERO, "a statement without a commitment")
    must(len(statement.get(3, b"")) <= 256, "a statement with too much content")


def check_access(access, author):
    must(access[1] == author != access[2], "an access by another than its holder, or of its own")
    must((access[7] == ZERO) == (access[4] == 3), "a denial with a response, or an answer without")
    must(ZERO not in (access[6], access[8]), "no commitment to request or body")
    must(all((key == "") == (version == 0) and len(key) <= 40 for key, version in access[5]), "a basis that is half filled")


PART = {27: "[0-9]{4}", 11: "0(0[0-9]{2}|1[01][0-9]|12[0-7])", 19: "([0-9]{4}|[1-9][0-9]{4,17})"}


def check_part(fact: dict) -> None:
    must(fact.keys() == {1, 2, 3, 9, 10} and (fact[3], fact[10]) == (1, ZERO), "a part with more than its content")
    conform(fact[2], matching("[0-9a-f]{64}"))
    must(len(fact[9]) <= 49152 and len(read(fact[9], TREE_PART)) <= 1, "a part that is too large, or of two kinds")


def check_block(fact: dict) -> None:
    must(fact.keys() <= {1, 2, 3, 9, 10} and fact[3] == 1, "a block that is withdrawn, replaced or limited")
    conform(fact[2], matching("[0-9a-f]{32}"))
    must(len(fact.get(9, b"")) <= 2048, "a block that is too large")


def check_fact(fact, _):
    if fact[1] == 28:
        return check_part(fact)
    if fact[1] == 31:
        return check_block(fact)
    kind, key, shared = fact[1], fact[2], fact[1] in (6, 7, 8, 13, 14, 15, 16, 18, 25)
    must((4 in fact) == (5 in fact) == shared and (not shared or fact[4] != fact[5]), "provider and grantee")
    if kind in (11, 19, 27):
        key, _, part = key.rpartition("-")
        must(re.fullmatch(PART[kind], part) and len(fact[2]) <= 40, "no part of a catalogue")
    conform(key, matching("[0-9a-f]{32}") if shared else DEPT)
    must(kind not in (1, 12) or key == "authority", "a baseline or recovery that is not the authority's")
    must(kind != 24 or key == "authority" and not fact.keys() & {6, 7}, "witnesses with another key or a validity")
    must(kind != 20 or fact == {1: 20, 2: key, 3: 1, 10: ZERO}, "a feature that is withdrawn or has more than a name")
    must(kind != 22 or fact[10] != ZERO and not fact.keys() & {6, 7, 8, 12}, "a verdict that is not just a commitment")
    must(kind != 26 or fact.keys() <= {1, 2, 3, 9, 10, 11} and (fact[3], fact[10]) == (1, ZERO),
         "a host fact that is withdrawn or has more than content")
    must(13 not in fact or (kind, fact[3]) == (10, 1), "a continuation that is no set of a status list")
    must(kind not in (4, 17, 29) or key != "authority", "the authority as a member")
    must(len(fact.get(9, b"")) <= {6: 8192, 13: 8192, 15: 4096, 25: 4096, 27: 1024, 30: 2048, 16: 1, 18: 128, 7: 256, 8: 0, 14: 0, 22: 0}.get(kind, 98304), "content that is too large")
    must(0 <= fact.get(6, 0) and 0 <= fact.get(7, 0) < YEAR_10000, "a validity of no time")
    must(7 not in fact or fact[7] > fact.get(6, 0), "a validity that ends before it begins")
    if fact[3] == 2:
        must(kind not in (12, 13, 14, 15, 16, 18, 21, 22, 25, 27, 29, 30, 32) and not fact.keys() & {6, 7, 8, 9, 11, 12},
             "a withdrawal of what stays, or with more than the fact's name")
    elif fact[3] == 3:
        struck = fact.get(9)
        must(kind == 9 and struck and len(struck) % 32 == 0 and not fact.keys() & {6, 7, 8, 12}, "a strike out of anything but a roster, or of no digests")
    elif kind == 5:
        must(read(fact.get(9), CERTIFICATES)[1], "no signing certificate")
    elif kind == 29:
        moved = read(fact.get(9), {1: Opt(from_text(DEPT)), 2: Opt(from_text(DEPT)), 3: text})
        successors = {*moved.get(1, {}).values(), *moved.get(2, {}).values()}
        must(moved[3] and not successors & {key, "authority"},
             "a succession without a document, or to no other department")
    elif kind == 26:
        read(fact.get(9), {1: among(1, 2), 2: Opt(NUMBER)})
    elif kind == 24:
        named = read(fact.get(9), many(DEPT, 1))
        must(named == sorted(set(named)) and "authority" not in named, "the named witnesses")
    elif kind == 12:
        r = read(fact.get(9), RECOVERY)
        must(r[6] == sorted(set(r[6])) and r[1] not in r[6] and "authority" not in r[6] + [r[1]], "the lost voters")
        must(r[2] and r[4] and r[5] and r[7].strip() and len(r[7].encode()) <= 1024, "a recovery from nowhere, or for no reason")
        must(not any(unicodedata.category(c) == "Cc" for c in r[7]), "a reason that is not one line")


def check_clock(clock, _):
    head = Head(clock[1] or b"")
    names = [c[0] for c in head.cosignatures]
    must(head.size and names and names == sorted(set(names)) and len(names) == len(clock[2]), "the cosigners of a clock entry")


def check_denials(denials, author):
    must(denials[1] != author and 0 <= denials[2] < denials[3] <= denials[2] + 86400000 and denials[3] < YEAR_10000 * 1000,
         "denials to oneself, or of no time")
    must(denials[4] and denials[5] != ZERO, "denials of nothing")


def check_erasure(erasure, _):
    must(erasure[2] != NO_ID, "an erasure of no entry")


# --- Tree [5] ----------------------------------------------------------------------------------------------------------

def leaf_hash(data):
    return sm3(b"\0" + data)


def node_hash(left, right):
    return sm3(b"\1" + left + right)


def root_of(hashes):
    if len(hashes) == 1:
        return hashes[0]
    k = 1 << ((len(hashes) - 1).bit_length() - 1)
    return node_hash(root_of(hashes[:k]), root_of(hashes[k:]))


def root_from_path(index, size, hashed, path):
    """The root that an inclusion proof leads to: RFC 9162, 2.1.3.2."""
    if index >= size:
        return None
    fn, sn, r = index, size - 1, hashed
    for p in path:
        if sn == 0:
            return None
        if fn & 1 or fn == sn:
            r = node_hash(p, r)
            while not fn & 1 and fn:
                fn, sn = fn >> 1, sn >> 1
        else:
            r = node_hash(r, p)
        fn, sn = fn >> 1, sn >> 1
    return r if sn == 0 else None


def continues(old, old_root, size, root, path):
    """Whether the tree of old leaves is the beginning of the other: RFC 9162, 2.1.4.2, for old < size."""
    if old == 0:
        return old_root == sm3(b"") and not path
    if old & (old - 1) == 0:
        path = [old_root] + path
    if not path:
        return False
    fn, sn = old - 1, size - 1
    while fn & 1:
        fn, sn = fn >> 1, sn >> 1
    fr = sr = path[0]
    for c in path[1:]:
        if sn == 0:
            return False
        if fn & 1 or fn == sn:
            fr, sr = node_hash(c, fr), node_hash(c, sr)
            while not fn & 1 and fn:
                fn, sn = fn >> 1, sn >> 1
        else:
            sr = node_hash(sr, c)
        fn, sn = fn >> 1, sn >> 1
    return sn == 0 and (fr, sr) == (old_root, root)


# --- Certificates [1], of the form in crypto/cert/DESIGN.md ------------------------------------------------------------

SM2_SM3 = bytes.fromhex("300a06082a811ccf55018375")
SM2_KEY = bytes.fromhex("3059301306072a8648ce3d020106082a811ccf5501822d034200")


def der(data, pos, tag):
    """One element with its tag, as (content, end)."""
    must(pos + 2 <= len(data) and data[pos] == tag, "no DER element %02x" % tag)
    n, pos = data[pos + 1], pos + 2
    if n >= 128:
        size = n & 127
        must(1 <= size <= 4 and pos + size <= len(data), "a DER length")
        n = int.from_bytes(data[pos:pos + size], "big")
        must(n >= 128 and n >> (8 * size - 8), "a DER length that is not the shortest")
        pos += size
    must(pos + n <= len(data), "truncated DER")
    return data[pos:pos + n], pos + n


def der_whole(data, tag):
    """The content of an element with nothing behind it."""
    content, end = der(data, 0, tag)
    must(end == len(data), "bytes after a DER element")
    return content


def der_all(data):
    """The elements of a sequence, as (tag, content, whole)."""
    items, pos = [], 0
    while pos < len(data):
        content, end = der(data, pos, data[pos])
        items.append((data[pos], content, data[pos:end]))
        pos = end
    return items


def der_int(content):
    must(content and content[0] < 128 and not (content[0] == 0 and len(content) > 1 and content[1] < 128), "a DER integer")
    return int.from_bytes(content, "big")


def der_time(tag, content):
    form = {0x17: "%y%m%d%H%M%SZ", 0x18: "%Y%m%d%H%M%SZ"}.get(tag)
    must(form and len(content) == (13 if tag == 0x17 else 15) and content[:-1].isdigit(), "a DER time")
    try:
        t = datetime.strptime(content.decode(), form).replace(tzinfo=timezone.utc)
    except ValueError:
        raise Malformed("a DER time") from None
    if tag == 0x17 and t.year >= 2050:
        t = t.replace(year=t.year - 100)
    return int(t.timestamp())


class Certificate:
    def __init__(self, whole):
        parts = der_all(der_whole(whole, 0x30))
        must([t for t, _, _ in parts] == [0x30, 0x30, 0x03] and parts[1][2] == SM2_SM3, "no certificate with SM2 and SM3")
        self.signed, self.signature = parts[0][2], self.raw_signature(parts[2][1])
        fields = der_all(parts[0][1])
        must([t for t, _, _ in fields] == [0xA0, 0x02, 0x30, 0x30, 0x30, 0x30, 0x30, 0xA3], "another frame than X.509 v3")
        must(fields[0][1] == b"\x02\x01\x02" and fields[2][2] == SM2_SM3, "another version or algorithm")
        must(0 < der_int(fields[1][1]) < 1 << 159, "a serial number")
        self.issuer, self.subject = fields[3][2], fields[5][2]
        self.name(self.issuer)
        times = der_all(fields[4][1])
        must(len(times) == 2, "a validity")
        self.begin, self.end = (der_time(t, c) for t, c, _ in times)
        key = fields[6][2]
        must(key[:len(SM2_KEY)] == SM2_KEY and len(key) == len(SM2_KEY) + 65, "another kind of key")
        self.key = key[len(SM2_KEY):]
        must(self.key[0] == 4 and on_curve(int.from_bytes(self.key[1:33], "big"), int.from_bytes(self.key[33:], "big")),
             "no point of the curve")
        self.read_extensions(fields[7][1])

    @staticmethod
    def raw_signature(bits):
        parts = der_all(der_whole(bits[1:], 0x30))
        must(bits[0] == 0 and [t for t, _, _ in parts] == [2, 2], "a signature's numbers")
        r, s = (der_int(c) for _, c, _ in parts)
        must(r < N and s < N, "a signature's numbers")
        return r.to_bytes(32, "big") + s.to_bytes(32, "big")

    def read_extensions(self, content):
        self.extensions, self.critical = {}, set()
        for tag, extension, _ in der_all(der_whole(content, 0x30)):
            parts = der_all(extension)
            must(tag == 0x30 and [t for t, _, _ in parts] in ([6, 4], [6, 1, 4]), "an extension")
            oid = parts[0][1].hex()
            must(oid not in self.extensions, "an extension that stands twice")
            if len(parts) == 3:
                must(parts[1][2] == b"\x01\x01\xff", "an extension")
                self.critical.add(oid)
            self.extensions[oid] = parts[-1][1]

    def common_name(self):
        return self.name(self.subject).get(b"\x55\x04\x03")

    @staticmethod
    def name(whole):
        """The attributes of a distinguished name that are text."""
        attributes = {}
        for tag, group, _ in der_all(der_whole(whole, 0x30)):
            for inner, attribute, _ in der_all(group):
                parts = der_all(attribute)
                must((tag, inner) == (0x31, 0x30) and [p[0] for p in parts[:1]] == [6] and len(parts) == 2, "a name")
                kind, value, _ = parts[1]
                must(kind != 0x13 or re.fullmatch(rb"[A-Za-z0-9 '()+,./:=?*&-]*", value), "a PrintableString")
                if kind in (0x0C, 0x13, 0x14, 0x16):
                    attributes[parts[0][1]] = value.decode("utf-8", "replace")
        return attributes

    def dns_names(self):
        names = der_all(der_whole(self.extensions[ALT_NAME], 0x30))
        must(all(t in (0x82, 0x87) for t, _, _ in names), "a name that is neither host nor address")
        return [c.decode("ascii", "replace") for t, c, _ in names if t == 0x82]

    def issued(self, other):
        return other.issuer == self.subject and sm2_verify(self.key, other.signed, other.signature)


USAGE, CONSTRAINTS, ALT_NAME, EXT_USAGE, KEY_ID, ISSUER_ID, NAMES = ("551d" + x for x in "0f 13 11 25 0e 23 1e".split())
PATH_0, NO_CA = bytes.fromhex("30060101ff020100"), bytes.fromhex("3000")
SIGNS, ENCRYPTS, ISSUES, CERT_SIGN = (bytes.fromhex("0302" + x) for x in ("06c0", "0430", "0106", "0204"))
SERVER_CLIENT = bytes.fromhex("301406082b0601050507030106082b06010505070302")


def key_id_of(c):
    return der_whole(c.extensions[KEY_ID], 4)


def issuer_id_of(c):
    parts = der_all(der_whole(c.extensions[ISSUER_ID], 0x30))
    must(len(parts) == 1 and parts[0][0] == 0x80, "an authority key identifier")
    return parts[0][1]


def check_root(c):
    """A CA that signed itself. Of its extensions only name constraints are refused: nothing here would heed them."""
    constraints = der_all(der_whole(c.extensions[CONSTRAINTS], 0x30))
    must(constraints and constraints[0][2] == b"\x01\x01\xff" and NAMES not in c.extensions, "a root that is no CA, or limits names")
    must(c.issuer == c.subject and c.issued(c) and key_id_of(c) and EXT_USAGE not in c.extensions, "a root of another form")
    must(c.extensions[USAGE] in (ISSUES, CERT_SIGN), "a root with another key usage")
    return constraints[1:] != [(2, b"\0", b"\x02\x01\0")]  # whether a CA may stand below it


def split_chain(chain):
    """A department's certificate and, if there is one behind it, that of its issuing CA, each of its profile."""
    _, end = der(chain, 0, 0x30)
    leaf = Certificate(chain[:end])
    must(leaf.extensions.keys() == {USAGE, CONSTRAINTS, ALT_NAME, EXT_USAGE, KEY_ID, ISSUER_ID}, "another profile")
    must(leaf.critical == {USAGE, CONSTRAINTS} and leaf.extensions[USAGE] in (SIGNS, ENCRYPTS), "another key usage")
    must(leaf.extensions[CONSTRAINTS] == NO_CA and leaf.extensions[EXT_USAGE] == SERVER_CLIENT, "another profile")
    must(key_id_of(leaf) and issuer_id_of(leaf), "no key identifiers")
    own = [n for n in leaf.dns_names() if n.lower().rstrip(".").endswith(".xinqiao")]
    must(own == ["%s.xinqiao" % leaf.common_name()], "not of one department")
    if end == len(chain):
        return leaf, None
    ca = Certificate(chain[end:])
    must(ca.extensions.keys() == {USAGE, CONSTRAINTS, KEY_ID, ISSUER_ID}, "another profile of a CA")
    must(ca.critical == {USAGE, CONSTRAINTS}, "another profile of a CA")
    must(ca.extensions[USAGE] == ISSUES and ca.extensions[CONSTRAINTS] == PATH_0, "no CA of path length 0")
    must(not str(ca.common_name()).endswith(".xinqiao"), "a CA with a department's name")
    must(ca.subject != leaf.subject and ca.key != leaf.key, "a CA that issued itself")
    must(leaf.issuer == ca.subject and issuer_id_of(leaf) == key_id_of(ca), "a CA that is not the issuer")
    return leaf, ca


@functools.lru_cache(maxsize=4096)
def read_chain(chain, root, dept):
    """A department's signing certificate under the root, with or without an issuing CA: (key, begin, end)."""
    (leaf, ca), top = split_chain(chain), Certificate(root)
    must(leaf.common_name() == dept and leaf.extensions[USAGE] == SIGNS, "no signing certificate of the department")
    links = [leaf, top]
    if ca:
        must(ca.key != top.key and ca.subject != top.subject, "a CA that is the root under another name")
        must(check_root(top) and top.begin <= ca.begin and ca.end <= top.end, "a CA that the root permits no or not as long")
        links.insert(1, ca)
    for below, above in zip(links, links[1:]):
        must(above.issued(below) and issuer_id_of(below) == key_id_of(above), "not issued by the certificate above it")
    return leaf.key, max(c.begin for c in links), min(c.end for c in links)


# --- Tree heads [6] and who signs [8] ----------------------------------------------------------------------------------

def base64_exact(value):
    try:
        data = base64.b64decode(value, validate=True)
    except (TypeError, ValueError):
        raise Malformed("no base64") from None
    must(base64.b64encode(data).decode() == value, "base64 with stray bits")
    return data


class Head:
    """A signed note; its cosignatures are (department, key hash, time, signature)."""

    def __init__(self, note):
        must(len(note) <= 65536, "a note that is too large")
        try:
            body, empty, lines = note.decode().partition("\n\n")
        except UnicodeDecodeError:
            raise Malformed("a note that is not UTF-8") from None
        parts = body.split("\n")
        must(empty and len(parts) == 3 and (not lines or lines.endswith("\n")), "no signed note")
        self.origin, self.text = parts[0], body + "\n"
        must(0 < len(self.origin.encode()) <= 255 and self.origin.isprintable() and self.origin == self.origin.strip(), "an origin")
        conform(parts[1], matching("0|[1-9][0-9]{0,19}"))
        self.size, self.root = int(parts[1]), base64_exact(parts[2])
        must(self.size < 1 << 64 and len(self.root) == 32, "a size or root")
        self.cosignatures = [self.cosignature(line) for line in lines.split("\n")[:-1]]

    @staticmethod
    def cosignature(line):
        parts = line.split(" ")
        must(len(parts) == 3 and parts[0] == "\u2014", "a cosignature line")
        conform(parts[1], DEPT)
        data = base64_exact(parts[2])
        must(len(data) == 76, "a cosignature of another length")
        when = int.from_bytes(data[4:12], "big")
        must(when < YEAR_10000, "a time after the year 9999")
        return parts[1], data[:4], when, data[12:]


class Signers:
    """The certificates of a file, by department and fingerprint, and the trust file that pins those that count."""

    def __init__(self, trust, certificates):
        self.trust, self.certificates, self.idle = trust, certificates, set(certificates)
        self.learned = set()  # departments and fingerprints from the membership history [8.5]

    def key(self, dept, fingerprint, time_ms):
        """The key of a pinned certificate that was valid at the time."""
        name = "%s-%s" % (dept, fingerprint.hex()[:16])
        need((dept, fingerprint) in self.certificates, "certificate", name + " is not in the file")
        key = self.trusted(dept, self.certificates[dept, fingerprint], time_ms)
        self.idle.discard((dept, fingerprint))
        return key

    def trusted(self, dept, chain, time_ms):
        """The key in a certificate from anywhere, held to the trust file."""
        name = "%s-%s" % (dept, sm3(chain).hex()[:16])
        need(sm3(chain) in self.trust.pinned.get(dept, []) or (dept, sm3(chain)) in self.learned, "member", name + " is not trusted")
        return self.certified(dept, chain, time_ms)

    def certified(self, dept, chain, time_ms):
        """The key in a certificate that chains to the root and was valid at the time."""
        name = "%s-%s" % (dept, sm3(chain).hex()[:16])
        try:
            key, begin, end = read_chain(chain, self.trust.root, dept)
        except (Malformed, KeyError) as e:
            raise NotProven("certificate", "%s: %s" % (name, e)) from None
        need(begin * 1000 <= time_ms <= end * 1000, "certificate", name + " was not valid at the time")
        return key

    def cosigned(self, head):
        """Who cosigned a head, and when: every line must hold."""
        seen = {}
        for dept, key_hash, when, signature in head.cosignatures:
            need(dept not in seen, "cosignature", dept + " stands twice")
            statement = "cosignature/sm2/v1\nname %s\ntime %d\n%s" % (dept, when, head.text)
            _, key = self.named(dept, key_hash, when)
            need(sm2_verify(key, preimage("xinqiao/cosignature/v1", statement.encode()), signature), "cosignature", dept)
            seen[dept] = when
        return seen

    def named(self, dept, key_hash, when):
        """The fingerprints of the department's certificates that have a key with this hash and were valid then, and the key."""
        found, failed = [], []
        for (owner, fingerprint), chain in self.certificates.items():
            if owner == dept != "authority":
                try:
                    key = split_chain(chain)[0].key
                except (Malformed, KeyError):
                    continue
                if sm3(dept.encode() + b"\nsm2-cosignature-v1" + key)[:4] == key_hash:
                    try:
                        valid = self.key(dept, fingerprint, when * 1000)
                        found.append(fingerprint)
                    except NotProven as e:
                        failed.append(e)
        if not found:
            raise (failed + [NotProven("cosignature", dept + " signed with no certificate that is here")])[0]
        return found, valid


# --- JSON [1], trust file and archive [8] ------------------------------------------------------------------------------

def read_json(data, members):
    """An object in its one form, but for the white space between its parts."""
    must(len(data) <= 16777216, "too large")
    try:
        written = data.decode()
        value = json.loads(written)
    except (ValueError, RecursionError) as e:
        raise Malformed(str(e)) from None
    must(json_text(value, separators=(",", ":")) == re.sub(r'("(?:[^"\\]|\\.)*")|\s+', r"\1", written), "JSON in another form")
    return exact(value, members) if members else of_type(value, dict)


def json_text(value, **form):
    again = json.dumps(value, ensure_ascii=False, **form)
    return again.replace("<", "\\u003c").replace(">", "\\u003e").replace("&", "\\u0026")


def exact(value, members):
    """An object with these members, in this order."""
    must(type(value) is dict and list(value) == members.split(), "other members than " + members)
    return value


def of_type(value, kind):
    must(type(value) is kind, "no " + kind.__name__)
    return value


def hex_hash(value):
    conform(value, matching("[0-9a-f]{64}"))
    return bytes.fromhex(value)


class Trust:
    """Who is trusted. pinned: the fingerprints of each department's certificates."""

    def __init__(self, data):
        try:
            data = data.decode("utf-16" if data[:2] in (b"\xff\xfe", b"\xfe\xff") else "utf-8-sig").encode()
        except ValueError as e:
            raise Malformed(str(e)) from None
        t = read_json(data, None)
        exact(t, "format origin root authority members quorum" + " joined" * bool(t.get("joined")))
        must(t["format"] == "xinqiao-trust/1", "another format")
        self.origin, self.quorum, self.root = of_type(t["origin"], str), of_type(t["quorum"], int), base64_exact(t["root"])
        self.pinned = {"authority": [hex_hash(t["authority"])]}
        for m in of_type(t["members"], list) + of_type(t.get("joined", []), list):
            conform(exact(m, "dept name certificates")["dept"], DEPT)
            must(m["dept"] not in self.pinned and m["certificates"], "a member that stands twice, or without certificates")
            of_type(m["name"], str)
            self.pinned[m["dept"]] = [hex_hash(f) for f in of_type(m["certificates"], list)]
        self.members = {m["dept"] for m in t["members"]}
        must(self.origin and self.root and 0 < self.quorum <= len(self.members), "no origin, or a quorum of nobody or of more than all")

    def check_root(self):
        try:
            check_root(Certificate(self.root))
        except (Malformed, KeyError) as e:
            raise NotProven("trust", "its root: %s" % e) from None


def unpack(data):
    """The files of an archive, which must be their one encoding."""
    files, pos = {}, 0
    while data[pos:pos + 4] == b"PK\3\4" and pos + 30 <= len(data):
        size, name_len = struct.unpack_from("<IH", data, pos + 22)
        start = pos + 30 + name_len
        files[data[pos + 30:start]] = data[start:start + size]
        pos = start + size
    pieces = sum(len(content) for name, content in files.items() if name.endswith(b".parts"))
    need(len(data) - pieces <= 1 << 28 and len(data) < 1 << 32 and len(files) <= 20000, "container", "too large")
    need(pack(files) == data, "container", "not the one encoding of its files")
    need(all(re.fullmatch(rb"([a-z]+/)?[a-z0-9][a-z0-9-]*\.[a-z]+", name) for name in files), "container", "a file name of another form")
    return {name.decode(): content for name, content in files.items()}


def pack(files):
    local, central, offset = [], [], 0
    for name in sorted(files):
        content = files[name]
        common = struct.pack("<HHHHHIIIHH", 20, 0, 0, 0, 0x21, binascii.crc32(content), len(content), len(content), len(name), 0)
        local += [b"PK\3\4", common, name, content]
        central += [b"PK\1\2", struct.pack("<H", 20), common, struct.pack("<HHHII", 0, 0, 0, 0, offset), name]
        offset += 30 + len(name) + len(content)
    directory = b"".join(central)
    return b"".join(local) + directory + struct.pack("<4sHHHHIIH", b"PK\5\6", 0, 0, len(files), len(files), len(directory), offset, 0)


# --- Evidence file [8] -------------------------------------------------------------------------------------------------

class Evidence:
    """Checks the files of an archive in the order of section 8, which decides the reason that is named."""

    def __init__(self, files, trust, signed):
        self.files, self.trust, self.idle = files, trust, set(files)
        self.check_manifest()
        if "membership.bin" in files:
            self.trust.check_root()
            self.read_head()
            self.history = History(self)
            self.signers.learned = self.history.learned
        self.check_exporter()
        self.check_head()
        self.entries = [self.check_entry(index) for index in self.manifest["entries"]]
        self.range = Range(self) if "range" in self.manifest else None
        self.check_decisions()
        for name, content in Report(self).files():
            need(self.file(name) == content, "report", name + " does not say what the files say")
        need(not self.idle and not self.signers.idle, "unknown-file", "a file has no place in the proof")
        for decision in self.decisions if signed else []:
            decision.check(self.signers)

    def file(self, name):
        need(name in self.files, "missing-file", name)
        self.idle.discard(name)
        return self.files[name]

    def check_manifest(self):
        data = self.file("manifest.json")
        try:
            m = self.manifest = read_json(data, None)
            optional = "".join(" " + name for name in ("range", "decisions") if name in m)
            partial = " partial" if "partial" in m else ""
            exact(m, "format origin created exporter certificate%s entries%s certificates files" % (partial, optional))
            need(of_type(m["format"], str) == "xinqiao-evidence/1", "format")
            need(of_type(m["origin"], str) == self.trust.origin, "origin", "another ledger than the trusted one")
            conform(m["created"], matching(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ"))
            self.created = int(datetime.strptime(m["created"], "%Y-%m-%dT%H:%M:%S%z").timestamp())
            conform([m["exporter"], m["certificate"]], many(text))
            conform(of_type(m["entries"], list), many(NUMBER))
            must(m["entries"] == sorted(set(m["entries"])), "entries that do not ascend")
            must(bool(m["entries"]) != ("range" in m), "neither entries nor a range, or both")
            self.partial = self.read_partial(m["partial"]) if partial else {}
            if "range" in m:
                conform(list(exact(m["range"], "first next").values()), many(NUMBER))
                must(m["range"]["first"] < m["range"]["next"], "an empty range")
            if "decisions" in m:
                self.read_decisions(m["decisions"], m["entries"])
            digests = {name: of_type(digest, str) for name, digest in of_type(m["files"], dict).items()}
            must(list(digests) == sorted(digests), "files out of order")
            listed = [(exact(c, "dept fingerprint")["dept"], hex_hash(c["fingerprint"])) for c in of_type(m["certificates"], list)]
            conform([dept for dept, _ in listed], many(DEPT))
        except (Malformed, ValueError) as e:
            raise NotProven("manifest", str(e)) from None
        for name in sorted(self.files.keys() - {"manifest.json", "manifest.sig"}):
            need(name in digests, "unknown-file", name + " is not in the manifest")
            need(sm3(self.files[name]).hex() == digests[name], "file-digest", name)
        for name in sorted(digests.keys() - self.files.keys()):
            raise NotProven("missing-file", name)
        certificates = {}
        for dept, fingerprint in listed:
            name = "certs/%s-%s.der" % (dept, fingerprint.hex()[:16])
            need(digests.get(name) == fingerprint.hex(), "file-digest", name + " is not the certificate that is listed")
            certificates[dept, fingerprint] = self.file(name)
        self.signers = Signers(self.trust, certificates)

    @staticmethod
    def read_partial(p):
        """The values of the warning's lines, by field."""
        fields = [name for name in ("awaited", "removed", "unsearchedBefore") if name in of_type(p, dict)]
        must(exact(p, " ".join(fields)), "nothing is missing")
        values = {}
        for name in fields:
            if name == "unsearchedBefore":
                conform(p[name], matching(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ"))
                values[name] = clock(1000 * int(datetime.strptime(p[name], "%Y-%m-%dT%H:%M:%S%z").timestamp()))
            else:
                values[name] = ", ".join(conform(p[name], many(DEPT, 1)))
        return values

    @staticmethod
    def read_decisions(decisions, entries):
        must(of_type(decisions, list), "no decisions")
        for d in decisions:
            conform(exact(d, "entry facts")["entry"], NUMBER)
            conform(d["facts"], many(NUMBER, 1))
            must(d["entry"] in entries and d["facts"] == sorted(set(d["facts"])), "a decision about no entry, or facts that do not ascend")
        of = [d["entry"] for d in decisions]
        must(of == sorted(set(of)), "decisions out of order")

    def check_exporter(self):
        self.trust.check_root()
        signature, m = self.file("manifest.sig"), self.manifest
        try:
            fingerprint = hex_hash(m["certificate"])
        except Malformed:
            raise NotProven("certificate", "of the exporter") from None
        key = self.signers.key(m["exporter"], fingerprint, self.created * 1000)
        need(sm2_verify(key, preimage("xinqiao/evidence/v1", self.files["manifest.json"]), signature), "manifest-signature")

    def read_head(self):
        try:
            self.head = Head(self.file("checkpoint.txt"))
        except Malformed as e:
            raise NotProven("checkpoint", str(e)) from None
        need(self.head.origin == self.trust.origin, "origin", "a tree head of another ledger")

    def check_head(self):
        self.read_head()
        self.cosigners = self.signers.cosigned(self.head)
        need("membership.bin" in self.files or len(self.cosigners.keys() & self.trust.members) >= self.trust.quorum, "checkpoint-quorum")

    def check_entry(self, index):
        leaf, entry, frame, hashed = self.check_leaf(index)
        return index, leaf, entry, frame, self.check_body("bodies/%d.cbor" % index, entry), hashed

    def check_leaf(self, index):
        name = "leaves/%d.cbor" % index
        data = self.file(name)
        try:
            leaf, entry = read_leaf(data)
        except Malformed as e:
            raise NotProven("leaf", "%s: %s" % (name, e)) from None
        self.check_inclusion(index, data)
        return leaf, entry, self.check_frame(leaf, entry), leaf_hash(data)

    def check_inclusion(self, index, data):
        name = "proofs/%d.json" % index
        try:
            proof = read_json(self.file(name), "index size path")
            conform([proof["index"], proof["size"]], many(NUMBER))
            path = [hex_hash(h) for h in of_type(proof["path"], list)]
        except Malformed as e:
            raise NotProven("inclusion", "%s: %s" % (name, e)) from None
        need((proof["index"], proof["size"]) == (index, self.head.size), "inclusion", name)
        need(root_from_path(index, self.head.size, leaf_hash(data), path) == self.head.root, "inclusion", name)

    def check_frame(self, leaf, entry):
        name = "frames/%s.cbor" % leaf[2].hex()
        frame = Frame(name, self.file(name))
        frame.check_leaf(leaf, entry, self)
        return frame.body

    def check_body(self, name, entry):
        if name not in self.files:
            return None
        return self.read_body(name, self.file(name), entry)

    @staticmethod
    def read_body(name, data, entry):
        try:
            body = read(data, BODY)
        except Malformed as e:
            raise NotProven("body-commitment", "%s: %s" % (name, e)) from None
        need(entry[2] == 1 and entry[6][8] == sm3(preimage("xinqiao/body/v1", body[1] + data)), "body-commitment", name)
        return body

    def check_decisions(self):
        """That the facts which decisions rested on are proven, and are those that they name [8.2]. This program does not judge."""
        entries, proven, self.decisions = {e[0]: e for e in self.entries}, {}, []
        for decision in self.manifest.get("decisions", []):
            at, facts = decision["entry"], decision["facts"]
            self.file("bodies/%d.cbor" % at)
            _, leaf, entry, _, body, _ = entries[at]
            access = entry[6]
            need(access[6] == sm3(preimage("xinqiao/request/v1", body.get(12, b""))), "request", "of entry %d" % at)
            for i in facts:
                if i not in proven:
                    proven[i] = self.check_leaf(i)
            need(leaf[5] == 1, "basis", "entry %d took no effect" % at)
            needed = set()
            for kind, key, version in named_by(access, body):
                needed |= self.leaves_of(kind, key, version - 1, at, {i: proven[i][:2] for i in facts})
            count, newest = body.get(16, {1: 0, 2: 0}).values()
            urgent = {i for i in facts if i < min(at, newest) and is_urgent(access, *proven[i][:2])}
            need(len(urgent) >= count, "basis", "entry %d has seen more emergencies" % at)
            needed |= urgent | {i for i in facts if i < at and is_part(*proven[i][:2])}
            need(needed == set(facts), "basis", "entry %d rests on other facts" % at)
            self.decisions.append(Decision(leaf, entry, body, {i: proven[i][:2] for i in facts}))
        if not self.range:
            self.check_endings({i: leaf[:3] for i, leaf in proven.items()} | {e[0]: e[1:4] for e in self.entries})

    def check_endings(self, leaves):
        """That nothing was signed under a certificate that a leaf of the file had ended."""
        certified = {}
        for i, (leaf, entry, _) in sorted(leaves.items()):
            listed = certificates_in(leaf, entry)
            if listed is not None:
                certified.setdefault(entry[8][2], []).append((i, listed))

        def check(dept, fingerprint, place):
            held = ended = False
            for i, fingerprints in certified.get(dept, []):
                if i < place:
                    has = fingerprint in fingerprints
                    held, ended = has, not has and (held or ended)
            need(not ended, "certificate", "%s signed under one that had ended" % dept)
        for i, (leaf, _, frame) in sorted(leaves.items()):
            check(frame[3], frame[4], i - leaf[3])
        self.check_last(leaves[max(leaves)][0][4], lambda dept, fingerprint: check(dept, fingerprint, self.head.size))

    def check_last(self, newest, check):
        """Checks a certificate for the manifest and each cosignature, which were signed behind the last leaf, of this time."""
        cosigned = [(dept, self.signers.named(dept, key_hash, when)[0], when) for dept, key_hash, when, _ in self.head.cosignatures]
        signed = [(self.manifest["exporter"], [hex_hash(self.manifest["certificate"])], self.created)] + cosigned
        for dept, fingerprints, when in signed:
            need(when * 1000 >= newest - 600000, "certificate", "%s signed before there were these leaves" % dept)
            failed = []
            for fingerprint in fingerprints:
                try:
                    check(dept, fingerprint)
                except NotProven as e:
                    failed.append(e)
            if len(failed) == len(fingerprints):
                raise failed[0]

    @staticmethod
    def leaves_of(kind, key, index, before, facts):
        """The leaves that show one version of a fact."""
        def changes(i, action):
            leaf, entry = facts[i]
            return leaf[5] == 1 and entry[2] == 3 and (entry[8][1], entry[8][2]) == (kind, key) and entry[8][3] in action
        found = set()
        while True:
            need(index in facts and index < before and changes(index, (1, 2, 3)), "basis", "leaf %d is not that fact" % index)
            found.add(index)
            if not changes(index, (3,)):
                break
            before, index = index, facts[index][1][8].get(11, 0) - 1
        if changes(index, (1,)) or kind not in (6, 7, 8):
            return found
        sets = [i for i in facts if i < index and changes(i, (1,))]
        need(sets, "basis", "nothing says what leaf %d withdrew" % index)
        return {index, max(sets)}


def certificates_in(leaf, entry):
    """The fingerprints of the signing certificates that a department has from a leaf on; None where it says nothing of them."""
    if leaf[5] != 1 or entry[2] != 3 or entry[8][1] != 5:
        return None
    certs = read(entry[8][9], CERTIFICATES) if entry[8][3] == 1 else {}
    return {sm3(pair[1] or b"") for pair in [certs] * bool(certs) + certs.get(3, [])}


def is_part(leaf: dict, entry: dict) -> bool:
    return leaf[5] == 1 and entry[2] == 3 and entry[8][1] == 28


def is_urgent(access, leaf, entry):
    """Whether a leaf is an emergency of the requester's, or a review of one."""
    return leaf[5] == 1 and entry[2] == 3 and entry[8][1] in (14, 15) and entry[8][5] == access[2]


class Frame:
    """A frame record [3] that may be the one of some leaves."""

    def __init__(self, name, data):
        self.name, self.verified = name, False
        try:
            self.record = read(data, FRAME)
            self.body = read(self.record[1], FRAME_BODY)
        except Malformed as e:
            raise NotProven("frame", "%s: %s" % (name, e)) from None
        self.signed = preimage("xinqiao/frame/v1", self.record[1])
        self.hash = sm3(self.signed + self.record[2])

    def check_leaf(self, leaf, entry, evidence, key_of=None):
        body, hashes = self.body, self.record[3]
        need(self.hash == leaf[2], "frame", self.name + " is another frame")
        need(body[2] == evidence.trust.origin and body[3] == entry[4], "frame", self.name + " is of another ledger or author")
        need(body[8] == len(hashes) > leaf[3] and root_of(hashes) == body[7], "frame-root", self.name)
        need(hashes[leaf[3]] == leaf_hash(leaf[1]), "frame-root", self.name)
        key = (key_of or evidence.signers.key)(body[3], body[4], leaf[4])
        need(self.verified or sm2_verify(key, self.signed, self.record[2]), "frame-signature", self.name)
        self.verified = True


class History:
    """The membership history [8.5]. learned: the certificates that it adds to the trust file."""

    PART = {1: Opt(NUMBER), 2: Opt(blob), 3: Opt(blob), 4: Opt(many(HASH)), 5: Opt(blob)}

    def __init__(self, evidence):
        self.evidence, self.head, self.trust = evidence, evidence.head, evidence.trust
        self.chains, self.listed, self.changes, self.notes, self.versions = {}, set(), [], [], {}
        self.index, self.frame, self.last, self.missing = -1, None, (0, ZERO), 0
        try:
            for part in Range.pieces(evidence.file("membership.bin"), self.PART):
                if 5 in part:
                    self.add_note(part)
                else:
                    self.add_leaf(part)
            must(self.last[0] and not self.missing, "a frame of the authority is incomplete")
            self.learned = self.approve()
        except (Malformed, NotProven) as e:
            raise NotProven("membership", str(e)) from None

    def add_leaf(self, part):
        index, data = part.get(1, 0), part.get(2)
        must(not self.notes and index > self.index, "a leaf out of order")
        self.index = index
        leaf, entry = read_leaf(data)
        must(root_from_path(index, self.head.size, leaf_hash(data), part.get(4, [])) == self.head.root, "a leaf of another tree")
        begins = not self.frame or self.frame.hash != leaf[2]
        must(begins == (3 in part), "a frame is missing or repeated")
        if begins:
            self.frame = Frame("membership.bin", part[3])
        fact = entry[8] if leaf[5] == 1 and entry[2] == 3 and entry[8][1] in (4, 5, 24) else None
        if fact and (fact[1], fact[3]) == (5, 1):
            certs = read(fact[9], CERTIFICATES)
            self.chains |= {sm3(pair[1] or b""): pair[1] or b"" for pair in [certs] + certs.get(3, [])}
        self.frame.check_leaf(leaf, entry, self.evidence, self.signer)
        body = self.frame.body
        if entry[4] == "authority":
            if begins:
                must(not self.missing and (body[5] - 1, body[6]) == self.last, "a frame of the authority is missing")
                self.last, self.missing = (body[5], self.frame.hash), body[8]
            must(leaf[3] == body[8] - self.missing, "a frame of the authority is incomplete")
            self.missing -= 1
        else:
            must(fact and (fact[1], fact[2]) == (5, entry[4]), "a leaf that has no place here")
        if fact:
            must(fact[3] != 1 or fact.get(11, 0) == self.versions.get((fact[1], fact[2]), 0), "what a change replaces is missing")
            self.versions[fact[1], fact[2]] = index + 1
            certs = certificates_in(leaf, entry) or set()
            self.listed |= {(fact[2], fingerprint) for fingerprint in certs}
            self.changes.append((index, entry[4], body[4], fact, certs))

    def signer(self, dept, fingerprint, time_ms):
        must((dept, fingerprint) in self.listed or (dept, [fingerprint]) == ("authority", self.trust.pinned["authority"]), "an unknown signer")
        return self.evidence.signers.certified(dept, self.chains.get(fingerprint, b""), time_ms)

    def add_note(self, part):
        must(not part.keys() & {1, 2, 3}, "a checkpoint with a leaf")
        note, path, head = Head(part[5]), part.get(4, []), self.head
        must(note.origin == head.origin and max([1] + [n.size for n in self.notes[-1:]]) <= note.size <= head.size, "a checkpoint out of order")
        same = (note.root, path) == (head.root, [])
        must(same if note.size == head.size else continues(note.size, note.root, head.size, head.root, path), "a checkpoint of another tree")
        self.notes.append(note)

    def approve(self):
        members, certs, unseen, pending = set(), {}, set(self.trust.members), list(self.changes)
        pinned = {dept: set(self.trust.pinned[dept]) for dept in self.trust.members}
        named = set()
        for note in self.notes + [self.head]:
            witnesses = members & named or members
            n = len(witnesses)
            approved = not unseen and n and self.count(note, witnesses, certs, pending) > (n + (n - 1) // 3) // 2
            approved = approved or self.count(note, self.trust.members, pinned, self.changes) >= self.trust.quorum
            while approved and pending and pending[0][0] < note.size:
                _, _, _, fact, listed = pending.pop(0)
                if fact[1] == 5:
                    certs[fact[2]] = listed
                    unseen -= {fact[2]} if listed & pinned.get(fact[2], set()) else set()
                elif fact[1] == 24:
                    named = set(cbor(fact[9])) if fact[3] == 1 else set()
                else:
                    (members.add if fact[3] == 1 else members.discard)(fact[2])
        must(approved, "the earlier members have not cosigned it")
        return set() if unseen else self.listed

    def count(self, note, members, certs, changes):
        """How many of the members have cosigned a note, under these certificates or their own renewals of them."""
        certs = dict(certs)
        for index, author, signer, fact, listed in changes:
            if index < note.size and author == fact[2] and signer in certs.get(author, ()):
                certs[author] = certs[author] | listed
        return len({line[0] for line in note.cosignatures
                    if line[0] in members and any(self.holds(note, line, f) for f in certs.get(line[0], ()))})

    def holds(self, note, line, fingerprint):
        dept, key_hash, when, signature = line
        try:
            key = self.evidence.signers.certified(dept, self.chains.get(fingerprint, b""), when * 1000)
        except NotProven:
            return False
        statement = "cosignature/sm2/v1\nname %s\ntime %d\n%s" % (dept, when, note.text)
        return (sm3(dept.encode() + b"\nsm2-cosignature-v1" + key)[:4] == key_hash
                and sm2_verify(key, preimage("xinqiao/cosignature/v1", statement.encode()), signature))


class Range:
    """All leaves between two places [8.3]."""

    def __init__(self, evidence):
        self.evidence, self.first, self.next = evidence, *evidence.manifest["range"].values()
        self.read_proof()
        parts = self.read_parts(evidence.file("range/leaves.parts"))
        self.check_facts()
        self.leaves, self.details, last, time = [], 0, {}, None
        self.listed, self.once = {}, set()  # the certificates of each department, as far as the range says, and all that it ever lists
        for i, part in enumerate(parts):
            if 2 in part:
                end = next((j for j in range(i + 1, len(parts)) if 2 in parts[j]), len(parts))
                time = self.check_frame(Frame("frame of leaf %d" % (self.first + i), part[2]), parts[i:end], last, time)
        self.arrive([leaf_hash(part[1]) for part in parts])

        def check(dept, fingerprint):
            ended = self.next == evidence.head.size and fingerprint in self.once and fingerprint not in self.listed[dept]
            need(not ended, "certificate", "%s signed under one that had ended" % dept)
        evidence.check_last(time, check)

    def read_proof(self):
        size = self.evidence.head.size
        try:
            proof = read_json(self.evidence.file("range/proof.json"), "first next size edge path")
            numbers = [proof[name] for name in ("first", "next", "size")]
            conform(numbers, many(NUMBER))
            self.edge, self.path = ([hex_hash(h) for h in of_type(proof[name], list)] for name in ("edge", "path"))
            must(numbers == [self.first, self.next, size] and self.next <= size, "about other leaves")
            must(len(self.edge) == bin(self.first).count("1"), "an edge of another tree")
        except Malformed as e:
            raise NotProven("inclusion", "range/proof.json: %s" % e) from None

    @staticmethod
    def pieces(data, form):
        """The parts of a file, each with its length in front."""
        pos = 0
        while pos < len(data):
            must(pos + 4 <= len(data), "cut short")
            end = pos + 4 + int.from_bytes(data[pos:pos + 4], "big")
            must(end <= len(data), "cut short")
            yield read(data[pos + 4:end], form)
            pos = end

    def read_parts(self, data):
        parts, frame = [], None
        try:
            for part in self.pieces(data, {1: blob, 2: Opt(blob), 3: Opt(blob)}):
                must(len(parts) < self.next - self.first, "something behind the last leaf")
                must(2 not in part or part[2] != frame, "a frame that is there already")
                frame = part.get(2, frame)
                parts.append(part)
            must(len(parts) == self.next - self.first and 2 in parts[0], "leaves are missing, or the first frame")
        except Malformed as e:
            raise NotProven("range", "leaf %d: %s" % (self.first + len(parts), e)) from None
        return parts

    def check_facts(self):
        """Facts in front of the range, each proven by itself."""
        evidence = self.evidence
        if "range/facts.parts" not in evidence.files:
            return
        try:
            facts = list(self.pieces(evidence.file("range/facts.parts"), {1: NUMBER, 2: blob, 3: blob, 4: many(HASH)}))
            places = [fact[1] for fact in facts]
            must(places == sorted(set(places)) and all(i < self.first for i in places), "out of order, or not in front")
        except Malformed as e:
            raise NotProven("range", "facts: %s" % e) from None
        for fact in facts:
            name = "fact %d" % fact[1]
            try:
                leaf, entry = read_leaf(fact[2])
            except Malformed as e:
                raise NotProven("leaf", "%s: %s" % (name, e)) from None
            need(entry[2] == 3 and leaf[5] == 1, "range", name + " is none that took effect")
            need(root_from_path(fact[1], evidence.head.size, leaf_hash(fact[2]), fact[4] or []) == evidence.head.root, "inclusion", name)
            Frame(name, fact[3]).check_leaf(leaf, entry, evidence)

    def check_frame(self, frame, parts, last, time):
        leaves = []
        for part in parts:
            try:
                leaf, entry = read_leaf(part[1])
            except Malformed as e:
                raise NotProven("leaf", "%s: %s" % (frame.name, e)) from None
            frame.check_leaf(leaf, entry, self.evidence)
            if 3 in part:
                self.evidence.read_body("body", part[3], entry)
                self.details += 1
            leaves.append((leaf, entry))
        author, number, before = frame.body[3], frame.body[5], frame.body[6]
        need(last.get(author, (number - 1, before)) == (number - 1, before), "range", frame.name + " does not follow its author's last")
        last[author] = number, frame.hash
        places, times = [leaf[3] for leaf, _ in leaves], [leaf[4] for leaf, _ in leaves]
        need(places == sorted(set(places)), "range", frame.name + " has its leaves in another order")
        times = times if time is None else [time] + times
        need(times == sorted(times), "range", frame.name + " goes back in time")
        need(frame.body[4] in self.listed.get(author, {frame.body[4]}), "certificate", frame.name + " is signed under one that had ended")
        for leaf, entry in leaves:
            listed = certificates_in(leaf, entry)
            if listed is not None:
                self.listed[entry[8][2]] = listed
                self.once |= listed
        self.leaves += leaves
        return times[-1]

    def arrive(self, hashes):
        """Adds the leaves to the edge, and compares the tree with the checkpoint's."""
        edge, size = self.edge, self.first
        for h in hashes:
            edge, n = edge + [h], size
            while n & 1:
                edge, n = edge[:-2] + [node_hash(*edge[-2:])], n >> 1
            size += 1
        root = functools.reduce(lambda right, left: node_hash(left, right), reversed(edge))
        head = self.evidence.head
        if self.next == head.size:
            need(root == head.root and not self.path, "inclusion", "other leaves than the ledger's")
        else:
            need(continues(self.next, root, head.size, head.root, self.path), "inclusion", "other leaves than the ledger's")

    def block(self, w):
        def counted(words, numbers):
            return ", ".join("%d %s" % (numbers.count(n), w[word]) for n, word in enumerate(words, 1) if n in numbers)
        kinds = [9 if 3 in entry.get(7, ()) else entry[2] for _, entry in self.leaves]
        authors = [entry[4] for _, entry in self.leaves]
        outcomes = [entry[6][4] for _, entry in self.leaves if entry[2] == 1]
        idle = [str(self.first + i) for i, (leaf, _) in enumerate(self.leaves) if leaf[5] != 1]
        lines = [("number of entries", str(len(self.leaves))), ("between", " – ".join(clock(self.leaves[i][0][4]) for i in (0, -1))),
                 ("kind", counted(KINDS + ["certificate of disposal"], kinds)),
                 ("signed by", ", ".join("%d %s" % (authors.count(a), a) for a in sorted(set(authors))))]
        lines += [("outcome", counted(OUTCOMES, outcomes)), ("details disclosed", str(self.details))] if outcomes else []
        lines += [("result", counted(RESULTS, [leaf[5] for leaf, _ in self.leaves]))]
        lines += [("without effect", ", ".join(idle[:100] + ["…"] * (len(idle) > 100)))] if idle else []
        return "%s %d – %d" % (w["Entries"], self.first, self.next - 1), [(w[label], value) for label, value in lines]


def named_by(access, body):
    """The facts that a decision says it rested on, as (type, key, version)."""
    holder, requester = access[1], access[2]
    owners = ["authority", holder, requester, holder, requester, holder, requester, None, None, None, requester, holder, holder]
    for kind, owner, (key, version) in zip([1, 2, 3, 4, 4, 5, 5, 6, 7, 8, 9, 10, 17], owners, access[5]):
        if version:
            need(owner in (None, key), "basis", "a slot names another's fact")
            yield kind, key, version
    last = 0, 0
    for kind, key, version in body.get(15, []):
        part = kind in (11, 19) and re.fullmatch(re.escape(holder) + "-" + PART[kind], key, re.ASCII)
        own = {4: key not in (holder, requester), 9: key == requester, 20: True,
               16: key == access[5][8][0]}.get(kind, part)
        need(version and own and (kind, version if kind in (9, 20) else 0) > last,
             "basis", "a fact beside the basis that is none of this access")
        yield kind, key, version
        last = kind, version if kind in (9, 20) else 1 << 64


# --- Who has signed what a decision rested on [8.4] --------------------------------------------------------------------

class Decision:
    def __init__(self, leaf, entry, body, facts):
        self.leaf, self.access, self.body, self.facts = leaf, entry[6], body, facts
        early, late = sorted((entry[5], leaf[4]))
        self.times = [late, early] if late - early <= 300000 else [leaf[4]]

    def check(self, signers):
        a = self.access
        if not any(version for _, version in a[5]) or a[3] == "unknown" and a[10] == NO_ID:
            return
        request = self.check_request(signers)
        if not self.body.get(11):
            signed = signed_part(request)
            need(31 not in signed, "decision", "a match's result does not continue its admission")
            for p in (signed[15], signed.get(23, {})):
                need(5 not in p and 6 not in p or person_signed(signed, p), "decision", "an officer's signature is invalid")
        failed = []
        for at in self.times:
            try:
                self.check_bundle(2, "rules", a[1], at, signers.trust.origin)
                self.check_bundle(3, "restrictions", a[2], at, signers.trust.origin)
                return self.check_roster(request, at, signers.trust.origin)
            except NotProven as e:
                failed.append(e)
        raise failed[0]

    def fact(self, number):
        """What set the fact in a slot, with its ledger time; nothing where there is none, or it was withdrawn."""
        version = self.access[5][number - 1][1]
        while version:
            leaf, entry = self.facts[version - 1]
            if entry[8][3] != 3:
                return (entry[8], leaf[4]) if entry[8][3] == 1 else (None, 0)
            version = entry[8][11]
        return None, 0

    def check_request(self, signers):
        a, b = self.access, self.body
        fact, _ = self.fact(7)
        need(fact, "request", "the requester had no certificate")
        try:
            certs = read(fact.get(9), CERTIFICATES)
            signed = read(b.get(12), SIGNED)
            q = read(signed[1], REQUEST)
        except Malformed as e:
            raise NotProven("request", str(e)) from None
        own = [c for c in [certs[1]] + [pair[1] for pair in certs.get(3, [])] if sm3(c or b"") == q[7]]
        need(own, "request", "a certificate that the requester did not have")
        key = signers.trusted(a[2], own[0], self.leaf[4])
        need(sm2_verify(key, preimage("xinqiao/ask/v1", signed[1]), signed[2]), "request", "the requester did not sign it")
        check_request_matches(q, a, b, signers.trust.origin)
        return q

    def check_bundle(self, number, kind, dept, at, origin):
        """The files, or the root, of a bundle in force that two administrators have signed; else None."""
        fact, published = self.fact(number)
        if not fact or not fact.get(6, 0) <= at // 1000 < fact.get(7, YEAR_10000):
            return None
        member, _ = self.fact(4 if dept == self.access[1] else 5)
        try:
            content = fact.get(9) or b""
            must(len(content) <= 92160, "a bundle that is too large")
            bundle = read(content, BUNDLE)
            m, files = read(bundle[1], MANIFEST), bundle[2] or {}
            must([m[2], m[3], m[4]] == [origin, dept, kind], "of another ledger, department or kind")
            must(m[5] and [m[5], m[7], m[8]] == [fact.get(12, 0), fact.get(6, 0), fact.get(7, 0)], "another version or validity")
            must(m[7] <= at // 1000 < m[8] and published - 1000 * m[7] <= 604800000, "not valid, or published too late")
            must({name: sm3(data or b"") for name, data in files.items()} == (m[10] or {}), "other files than were signed")
            if 11 in m:
                must(m[11] == fact[10] and kind != "restrictions" and not files, "another root, or files beside it")
            else:
                check_names(kind, files)
            check_signers(bundle, administrators(member, published // 1000))
            return m.get(11, files)
        except Malformed as e:
            raise NotProven("rules", "%s of %s: %s" % (kind, dept, e)) from None

    def find(self, root: bytes, key: bytes) -> bytes:
        """The data of the part in which a tree of digests has the key, if it has it. KeyError: a part is not shown."""
        shown = [entry[8][9] for leaf, entry in self.facts.values() if is_part(leaf, entry)]
        parts = {sm3(preimage("xinqiao/part/v1", content)): read(content, TREE_PART) for content in shown}
        part = parts[root]
        for digit in key.hex():
            if 1 not in part:
                break
            branch = part[1][int(digit, 16)]
            part = {} if branch == ZERO else parts[branch]
        return part.get(3, b"")

    def is_own_request(self, request: dict) -> bool:
        """Whether the request opens the legal basis in slot 9, and that is a subject_request."""
        fact, _ = self.fact(9)
        proof = request.get(16)
        if not proof or not proof[2]:
            return False
        # A withdrawn basis shows no commitment, and permits nothing.
        commitment = sm3(preimage("xinqiao/authority/v1", proof[3] + proof[2]))
        opened = commitment == fact[10] if fact else bool(self.body.get(11))
        try:
            record = cbor(proof[2])
        except Malformed:
            return False
        return opened and isinstance(record, dict) and record.get(4) == "subject_request"

    def check_roster(self, request, at, origin):
        operator = request[15]
        digests = None
        try:
            files = self.check_bundle(11, "roster", self.access[2], at, origin)
            if isinstance(files, bytes):
                try:
                    data = self.find(files, ticket_digest(operator) or ZERO)
                except KeyError:
                    return
                digests = [data[i:i + 32] for i in range(0, len(data), 32)]
            elif files:
                digests = read(files["roster"], ROSTER)[2] or []
                must(digests == sorted(set(digests)), "digests out of order")
        except (NotProven, Malformed):
            digests = None
        struck = [entry[8][9] for _, entry in self.facts.values() if entry[8][3] == 3]
        gone = {s[i:i + 32] for s in struck for i in range(0, len(s), 32)}
        reasons = [(r[1], r.get(3, "")) for r in self.body.get(11, [])]
        need((digests is None) == any(code == "XQ-DENY-ROSTER" for code, _ in reasons), "decision", "whether there was a roster")
        if self.is_own_request(request):
            return
        listed = ticket_digest(operator) in set(digests or []) - gone
        need(listed != (("XQ-DENY-OPERATOR", "") in reasons), "decision", "whether the operator was on the roster")


def check_request_matches(q, a, b, origin):
    """That a request is the one of an access and its body."""
    need([q[2], q[5], q[6]] == [origin, a[2], a[1]], "request", "of others, or of another ledger")
    need([q[9].split("/")[0], q[17], q[18]] == [a[3], a[10], a[12]], "request", "about something else than the entry")
    people = [p for p in map(signed_part(q).get, (15, 23)) if p]
    says = {2: q[9], 3: q[10], 4: q[11], 5: q[12], 6: q[13], 7: q[14][1], 8: q[15][1], 9: q.get(16, {}).get(1), 13: q.get(23, {}).get(1), 17: q[15].get(7),
            18: q.get(27, {}).get(2), 30: q.get(30), 14: [p[1] for p in people if 5 in p or 6 in p]}
    need(all((b.get(key) or None) == (value or None) for key, value in says.items()), "request", "about something else than the body")


def check_names(kind, files):
    alone = {"roster": "roster", "restrictions": "restrictions.yaml"}.get(kind)
    if alone:
        must(list(files) == [alone], "other files than a bundle of this kind has")
        return
    must(len(files) <= 256 and not files.keys() & {"baseline.yaml", "restrictions.yaml"}, "other files than rules")
    conform(list(files), many(matching(r"[a-z0-9][a-z0-9-]{0,63}\.yaml")))


def administrators(member, at):
    """The roles of those who sign at a time, by key."""
    must(member, "no membership")
    listed = read(member.get(9), MEMBER).get(7, [])
    for a in listed:
        conform(a, {1: matching("[a-z][a-z0-9-]{0,31}"), 2: among("owner", "security", "system", "audit"), 3: matching("04[0-9a-f]{128}"), 4: Opt(below(63))})
    must(len(listed) <= 100 and len({a[1] for a in listed}) == len({a[3] for a in listed}) == len(listed), "too many administrators, or one twice")
    signing = {a[3]: a[2] for a in listed if 4 not in a or at < a[4]}
    must({"owner", "security"} <= set(signing.values()), "no owner or no security administrator")
    return signing


def check_signers(bundle, signing):
    roles = [signing.get(s[1]) for s in bundle[3] or []]
    must(sorted(map(str, roles)) == ["owner", "security"], "not signed by an owner and a security administrator")
    for s in bundle[3]:
        must(sm2_verify(bytes.fromhex(s[1]), preimage("xinqiao/rule-bundle/v1", bundle[1]), s[2]), "a signature that does not hold")


def canonical(fields):
    """A statement: the fields that have a value, as canonical JSON."""
    out = json.dumps({k: v for k, v in fields.items() if v}, ensure_ascii=False, sort_keys=True, separators=(",", ":"))
    return out.replace("\u2028", "\\u2028").replace("\u2029", "\\u2029").encode()


def utc_text(seconds: int) -> str:
    return datetime.fromtimestamp(seconds, timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")


def request_content(q):
    """The fields of a statement that say what is requested [exchange/FORMAT.md, 2]."""
    names = {1: "kind", 2: "id", 3: "document", 4: "country", 5: "birthDate"}
    fields = []
    for view in q[11] or []:
        mode = MODES[view[2]] if view[2] < len(MODES) else None
        expect = (q.get(22) or {}).get(view[1]) if mode == "compare" else None
        wanted = {"field": view[1], "mode": mode, "predicate": view.get(3), "expect": expect}
        fields.append({k: v for k, v in wanted.items() if v})
    return {"holder": q[6], "item": q[9], "subject": {names[k]: v for k, v in q[10].items()}, "fields": fields,
            "purpose": q[12], "matter": q[13], "case": q[14][1], "subjectName": q.get(24), "params": q.get(25),
            "deferral": 27 in q and {"reason": q[27][1], "until": utc_text(q[27][2] // 1000)}}


def signed_part(q: dict) -> dict:
    """The request with the officers' signatures: q, or the admission that it continues [exchange/FORMAT.md, 6.4]."""
    def terms(r: dict) -> list:
        people = [(p[1], p.get(4)) for p in (r[15], r.get(23)) if p]
        return [r[2], r[5], request_content(r), r.get(16, {}).get(1), people]

    if 31 not in q:
        return q
    try:
        first = read(read(q[31][2], {1: blob, 2: blob})[1], REQUEST)
    except Malformed:
        return q
    is_admission = first[10][1] == "roll" and 31 not in first
    return first if is_admission and terms(first) == terms(q) and q[19] - first[19] <= 86400000 else q


def person_signed(q, p):
    """Whether p, the operator or the supervisor of the request q, has signed it, alone or in a batch."""
    at = p.get(5, 0)
    if not 0 < at < YEAR_10000 or not -30000 <= q[19] - 1000 * at < 3600000:
        return False
    signer = {"ledger": q[2], "requester": q[5], "operator": q[15][1], "supervisor": q.get(23, {}).get(1),
              "signedBy": p[1], "signedAt": utc_text(at)}
    batch = q.get(26)
    if batch:
        leaf = leaf_hash(batch[2] + canonical(request_content(q)))
        if root_from_path(batch[3], batch[4], leaf, batch.get(5, [])) != batch[1]:
            return False
        message = preimage("xinqiao/batch/v1", canonical({**signer, "root": batch[1].hex()}))
    else:
        statement = {**signer, **request_content(q), "authority": q.get(16, {}).get(1)}
        message = preimage("xinqiao/question/v1", canonical(statement))
    return sm2_verify(p.get(4, b""), message, p.get(6, b""))


def ticket_digest(p):
    if 2 not in p or p[3] == ZERO:
        return None
    who = p[1].encode() + b"\0" + p[2].encode() + (b"\0" + p[4] if 4 in p else b"") + (b"\0" + p[7].encode() if 7 in p else b"")
    return sm3(preimage("xinqiao/roster/v1", p[3] + who))


# --- The report for people [8.1] ---------------------------------------------------------------------------------------

FACTS = "baseline rules restrictions member cert grant authority case roster status catalogue recovery share-step emergency emergency-review confirmation catalogue-review correction earlier-status feature systems verdict matters witnesses recall host load part succession block-key block signed-systems".split()
FACTS = dict(enumerate(FACTS, 1))
SLOTS = dict(enumerate("baseline holder_rules requester_rules holder_member requester_member holder_cert requester_cert grant "
                       "authority case roster status review".split(), 1))
SLOTS.update(enumerate("quota rights order clock erased".split(), 32))
MODES = "never exists compare predicate mask value".split()

ZH = {
    "title": "信桥存证文件",
    "claim": "本页仅供阅读。其内容须以 xqverify 结合从共享主管部门取得的信任文件核验通过为准。",
    "ledger": "台账", "tree head": "树头", "cosigned by": "会签部门", "exported by": "导出部门", "Entry": "条目", "Entries": "条目", "number of entries": "条目数",
    "details disclosed": "已披露详情数", "without effect": "未生效条目", "id": "编号",
    "kind": "类别", "time": "时间", "signed by": "签名部门", "frame": "帧", "result": "入账结果", "leaf hash (SM3)": "叶哈希 (SM3)",
    "denials": "拒绝次数", "between": "起止时间", "who asked": "需求部门", "of whom": "数源部门", "class": "目录类别", "outcome": "结果",
    "change": "变更", "item": "目录项", "about": "数据主体", "fields": "数据项", "purpose": "使用用途", "matter": "政务服务事项",
    "case": "办件号", "operator": "经办人", "of the unit": "所属单位", "approved by": "批准人", "rule": "规则", "reasons": "理由",
    "not disclosed in this file": "本文件未披露", "with their signature": "附本人签名", "detail erased of": "删除详情的条目", "data disposed of": "已处置数据的条目", "how": "处置方式",
    "certificate of disposal": "处置证明", "destroyed": "已销毁", "anonymised": "已匿名化", "archived": "依法留存", "because": "原因",
    "access": "查询", "acknowledgement": "签收", "fact": "事实变更", "viewing by an officer": "人员查阅",
    "time witnessed by a quorum": "多数部门见证的时间", "denials beyond the quota, summed up": "超出定额的拒绝（汇总）",
    "erasure of a detail": "删除详情", "its time of retention is over": "保存期限已届满", "the person has asked for it": "个人请求删除",
    "a court has ordered it": "法院裁判", "it was recorded by mistake": "记录有误", "allowed": "准予", "no record": "无记录",
    "denied": "拒绝", "committed": "已入账", "stale: nothing was released on it": "依据已变更，未据此提供数据",
    "refused by the ledger": "台账不予生效", "statement": "存证声明",
}
EN = {word: word for word in ZH}
EN["title"] = "Xinqiao evidence file"
EN["claim"] = ("This page is a reading aid. What it says is proven only when xqverify says so, with a trust file obtained from the "
               "sharing authority.")

KINDS = ["access", "acknowledgement", "fact", "viewing by an officer", "time witnessed by a quorum",
         "denials beyond the quota, summed up", "erasure of a detail", "statement"]
OUTCOMES = ["allowed", "no record", "denied"]
RESULTS = ["committed", "stale: nothing was released on it", "refused by the ledger"]
ERASURES = [("its time of retention is over", "PIPL Art. 47(1)(2)"), ("the person has asked for it", "PIPL Art. 47"),
            ("a court has ordered it", "PIPL Art. 50"), ("it was recorded by mistake", "PIPL Art. 46")]

HIDDEN = re.compile("[\0-\x1f\x7f-\xa0\xad\u034f\u061c\u115f\u1160\u1680\u17b4\u17b5\u180b-\u180f\u2000-\u200f\u2028-\u202f\u205f-\u206f"
                    "\u2800\u3000\u3164\ufe00-\ufe0f\ufeff\uffa0\ufff0-\ufffb\U000e0000-\U000e0fff]|(?<= ) ")
PAGE = """<!DOCTYPE html>
<html lang="zh-CN">
<head>
<meta charset="utf-8">
<title>%s</title>
<style>
%s</style>
</head>
<body>
"""
STYLE = """body{font-family:sans-serif;max-width:60em;margin:2em auto;padding:0 1em;line-height:1.5}
table{border-collapse:collapse;width:100%;margin:0 0 1.5em}
th{text-align:left;font-weight:normal;color:#555;width:12em;vertical-align:top}
th,td{border-bottom:1px solid #ddd;padding:.25em .5em;overflow-wrap:anywhere}
@media print{table{break-inside:avoid}}
"""


def clock(ms):
    """Time in China."""
    t = datetime(1970, 1, 1) + timedelta(hours=8, seconds=ms // 1000)
    return t.strftime("%Y-%m-%d %H:%M:%S").rjust(19, "0") + " +08:00"


def shown_id(subject: dict) -> str:
    """A roll's identifier names nobody, and is not masked."""
    return subject[2] if subject[1] == "roll" else masked(subject[2])


def masked(identifier):
    return "*" * max(len(identifier) - 4, 0) + identifier[-4:] if len(identifier) > 4 else "*" * len(identifier)


def escape(s):
    return s.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;").replace('"', "&#34;").replace("'", "&#39;")


PARTIAL = {"zh": {"": "不完整：导出部门声明，本文件可能缺少查询记录或其详情。", "awaited": "从备份恢复后尚未交回详情的部门",
                  "removed": "交回详情前已被移除的部门", "unsearchedBefore": "无法检索此时间之前的条目"},
           "en": {"": "PARTIAL: the exporter states that this file may omit accesses or their details.",
                  "awaited": "after a restore, awaits details from", "removed": "removed before returning details",
                  "unsearchedBefore": "could not search entries before"}}


class Report:
    def __init__(self, evidence):
        self.evidence = evidence

    def files(self):
        page, plain, warnings = PAGE % (ZH["title"], STYLE), [], ""
        for lang, words in PARTIAL.items() if self.evidence.partial else ():
            lines = "".join("  %s: %s\n" % (words[name], value) for name, value in self.evidence.partial.items())
            warning = "%s\n%s\n" % (words[""], lines)
            warnings += warning
            page += '<pre lang="%s" role="alert"><strong>%s</strong></pre>\n' % (lang, escape(warning))
        for lang, w in (("zh", ZH), ("en", EN)):
            blocks = self.blocks(w)
            plain.append("%s\n%s\n\n" % (w["title"], w["claim"]) + "\n".join(
                (title and title + "\n") + "".join("  %s: %s\n" % line for line in lines) for title, lines in blocks))
            page += "<section lang=\"%s\">\n<h1>%s</h1>\n<p>%s</p>\n" % (lang, escape(w["title"]), escape(w["claim"]))
            for title, lines in blocks:
                rows = "".join("<tr><th>%s</th><td>%s</td></tr>\n" % (escape(label), escape(value)) for label, value in lines)
                page += (title and "<h2>%s</h2>\n" % escape(title)) + "<table>\n%s</table>\n" % rows
            page += "</section>\n"
        return [("report.txt", (warnings + "\n".join(plain)).encode()), ("report.html", (page + "</body>\n</html>\n").encode())]

    def blocks(self, w):
        """(title, [(label, value)]) for the file and for each entry."""
        e = self.evidence
        cosigned = "%s (%s)" % (", ".join(sorted(e.cosigners)), clock(1000 * max(e.cosigners.values())))
        blocks = [("", [(w["ledger"], e.manifest["origin"]), (w["tree head"], "%d, SM3 %s" % (e.head.size, e.head.root.hex())),
                        (w["cosigned by"], cosigned),
                        (w["exported by"], "%s (%s)" % (e.manifest["exporter"], clock(1000 * e.created)))])]
        if e.range:
            blocks.append(e.range.block(w))
        for index, leaf, entry, frame, body, hashed in e.entries:
            lines = [("id", entry[3].hex()), ("kind", w["certificate of disposal" if 3 in entry.get(7, ()) else KINDS[entry[2] - 1]]), ("time", clock(leaf[4])),
                     ("signed by", "%s, %s %d" % (entry[4], w["frame"], frame[5]))]
            lines += self.content(entry, body, w)
            slot_name = " (%s)" % SLOTS[leaf[6]] if leaf[6] else ""
            lines += [("result", w[RESULTS[leaf[5] - 1]] + slot_name), ("leaf hash (SM3)", hashed.hex())]
            blocks.append(("%s %d" % (w["Entry"], index), [(w[label], HIDDEN.sub("\ufffd", value)) for label, value in lines]))
        return blocks

    def content(self, entry, body, w):
        kind, c = entry[2], entry[entry[2] + 5]
        if kind == 1:
            lines = [("who asked", c[2]), ("of whom", c[1]), ("class", c[3]), ("outcome", w[OUTCOMES[c[4] - 1]])]
            return lines + (self.detail(body, w) if body else [("item", w["not disclosed in this file"])])
        if kind == 2 and 3 in c:
            return [("data disposed of", ", ".join([c[1]] + [i.hex() for i in c[2]])), ("how", w[c[3]])]
        if kind == 3:
            return [("change", "%s %s %s" % ({1: "set", 2: "withdraw", 3: "strike"}[c[3]], FACTS[c[1]], c[2]))]
        if kind == 6:
            return [("who asked", c[1]), ("of whom", entry[4]), ("denials", str(c[4])), ("between", clock(c[2]) + " – " + clock(c[3]))]
        if kind == 7:
            why, article = ERASURES[c[3] - 1]
            return [("detail erased of", "%s, %s" % (c[1], c[2].hex())), ("because", "%s (%s)" % (w[why], article))]
        return []

    @staticmethod
    def detail(b, w):
        def named(key):
            plain = re.fullmatch("([A-Za-z0-9][A-Za-z0-9._/-]{0,63})?", b[key])
            name = b[key] if plain else '"%s"' % b[key].replace('"', "\ufffd")
            return name + (" (%s)" % w["with their signature"] if b[key] in (b.get(14) or []) else "")
        views = [":".join([v[1], MODES[v[2]] if v[2] < 6 else "mode(%d)" % v[2]] + [v.get(3)] * (3 in v)) for v in b[4] or []]
        views = [v[1] + ":changed" for v in b[4] or []] if 30 in b else views
        lines = [("item", b[2]), ("about", b[3].get(3, b[3][1]) + " " + shown_id(b[3])), ("fields", ", ".join(views)), ("purpose", b[5]),
                 ("matter", b[6]), ("case", b[7]), ("operator", named(8))]
        lines += [("of the unit", b[17])] if 17 in b else []
        lines += [("approved by", named(13))] if 13 in b else []
        lines += [("rule", b[10])] if 10 in b else []
        return lines + ([("reasons", ", ".join(r[1] for r in b[11]))] if 11 in b else [])


# --- A response certificate [8.8] --------------------------------------------------------------------------------------

MARKER = b"<!-- xinqiao-response-certificate/1\n"
NAME = {1: text, 2: text}
PROOF = {1: blob, 2: blob, 3: NUMBER, 4: blob}
STATEMENT = {1: many({1: NUMBER, 2: blob, 3: Opt(among("corrected", "recalled")), 4: NAME, 5: NAME}, 1, 1024),
             2: Opt(NUMBER)}
RECORD = {1: HASH, 2: text, 3: text, 4: from_text(text)}
FINDING = {1: text, 2: Opt(text), 3: among(True, False), 4: Opt(CODE), 5: Opt(text)}
PRESENTATION = {1: blob, 2: SIGNATURE, 3: HASH, 4: Opt(many({1: HASH, 2: text, 3: text})), 5: Opt(many(FINDING))}
MATERIAL = {1: text, 2: text, 3: NUMBER, 4: ID, 5: text, 6: HASH, 7: HASH, 8: integer, 9: Opt(integer),
            10: Opt(integer), 11: many(HASH), 12: Opt(among(True))}
LIST = {1: blob, 2: SIGNATURE, 3: HASH, 4: Opt(many({1: Opt(many(FINDING)), 2: Opt(PRESENTATION)})),
        5: Opt(many(FINDING))}
RESPONSE = {1: text, 2: HASH, 3: ID, 4: text, 5: text, 6: CODE, 7: integer, 8: Opt(PRESENTATION), 10: Opt(text),
            11: Opt(many(blob)), 12: Opt(integer), 13: Opt(LIST), 14: Opt(text), 16: Opt(blob)}
FILE = re.compile(r'{"sm3":"([0-9a-f]{64})","size":([1-9][0-9]*),"type":"([a-z/]+)",'
                  r'"pieces":"[0-9a-f]{64}","crc32":(?:0|[1-9][0-9]*)}')


@contextlib.contextmanager
def step(reason):
    """Gives every failure inside it the code of one step."""
    try:
        yield
    except (Malformed, NotProven) as e:
        raise NotProven(reason, str(e)) from None


def read_large(data, check):
    """Like read, without the limit on the size."""
    value, end = cbor_item(data or b"", 0, 0)
    must(end == len(data), "bytes after the end")
    return conform(value, check)


class ResponseCertificate:
    def __init__(self, data, trust, signed):
        with step("altered"):
            page, _, tail = data.partition(MARKER)
            encoded, _, end = tail.partition(b"\n")
            must(end.rstrip(b" \r\n") == b"-->", "another end than that of the proof")
            proof = read_large(base64_exact(encoded.decode("latin-1")), PROOF)
            self.statement = read_large(proof[2], STATEMENT)
            record = read(proof[4], RECORD)
            files = unpack(proof[1] or b"")
        self.evidence = Evidence(files, trust, signed)
        self.evidence.file("membership.bin")
        self.exporter, self.download = self.evidence.manifest["exporter"], proof[3]
        self.entries = {e[0]: e[1:5] for e in self.evidence.entries}
        with step("altered"):
            self.downloaded = self.check_download(proof, record)
        self.materials = []
        for stated in self.statement[1]:
            self.materials.append(Material(self, stated))
        need(any(page == Page(self, lang).html() for lang in ("zh", "en")), "altered", "the page differs from the proof")

    def committed(self, index, kind):
        """The leaf, entry, frame and body of one of the manifest's entries."""
        must(index in self.entries, "entry %d is not in the evidence" % index)
        leaf, entry, _, _ = self.entries[index]
        must((leaf[5], entry[2]) == (1, kind), "entry %d took no effect, or is of another kind" % index)
        return self.entries[index]

    def check_download(self, proof, record):
        """Returns the ledger time of the audited read that commits to the statement."""
        leaf, entry, _, _ = self.committed(self.download, 4)
        must((entry[4], entry[9][1]) == (self.exporter, "export"), "the download is no export by the exporter")
        must(entry[9][2] == sm3(preimage("xinqiao/view/v1", record[1] + proof[4])), "the record is of another read")
        must((record[4] or {}).get("certificate") == sm3(proof[2]).hex(), "another statement was downloaded")
        return leaf[4]

    def check_signed(self, signed, domain, dept, fingerprints, time_ms):
        """That one of these certificates of the department's, valid at the time, verifies a signed object."""
        history = self.evidence.history
        for fingerprint in fingerprints:
            sets = [certs for index, _, _, fact, certs in history.changes
                    if index < self.download and (fact[1], fact[2]) == (5, dept)]
            if sets and fingerprint in sets[-1]:
                with contextlib.suppress(NotProven):
                    key = self.evidence.signers.trusted(dept, history.chains[fingerprint], time_ms)
                    if sm2_verify(key, preimage(domain, signed[1]), signed[2]):
                        return
        raise Malformed(dept + " did not sign it")

    def name(self, dept, before):
        """A department's names in front of an entry."""
        sets = [fact for index, _, _, fact, _ in self.evidence.history.changes
                if index < before and (fact[1], fact[2], fact[3]) == (4, dept, 1)]
        with contextlib.suppress(Malformed, IndexError):
            member = read(sets[-1].get(9), MEMBER)
            return member[1], member[2]
        return dept, ""

    def item(self, body):
        """The catalogue's entry for the item of an access; empty if the evidence lacks it."""
        for kind, key, version in body.get(15, []):
            with contextlib.suppress(Malformed):
                must(kind == 11, "no catalogue")
                fact = self.committed(version - 1, 3)[1][8]
                must((fact[1], fact[2], fact[3]) == (11, key, 1), "another fact")
                items = read(fact.get(9), many(lambda item: of_type(item, dict))) or []
                return next((item for item in items if item.get(1) == body[2]), {})
        return {}


def is_total(view):
    return view[2] == 3 and view.get(3, "").startswith(("count(", "sum("))


def view_key(view):
    return view[1], view[2], view.get(3)


def by_view(shown, views):
    """Findings by field, mode and predicate; they must be exactly those of the views."""
    found = {(f[1], f.get(4, 3), f.get(2)): f for f in shown}
    must(len(found) == len(shown) == len(views) and found.keys() == set(map(view_key, views)), "other views")
    return found


class Material:
    """Step 4. rows: the findings and the licence's body of each row. totals: the findings of the totals."""

    def __init__(self, certificate, stated):
        self.stated, self.index = stated, stated[1]
        with step("altered"):
            self.leaf, self.entry, frame, self.body = certificate.committed(self.index, 1)
            a = self.entry[6]
            must(self.index < certificate.download, "an access after the download")
            must(all(m.index != self.index for m in certificate.materials), "a material that is repeated")
            must(self.body and a[2] == certificate.exporter and a[4] in (1, 2), "no detail, another's, or a denial")
        with step("request"):
            must(a[6] == sm3(preimage("xinqiao/request/v1", self.body.get(12, b""))), "another request")
            signed = read(self.body.get(12), SIGNED)
            q = self.request = read(signed[1], REQUEST)
            check_request_matches(q, a, self.body, certificate.evidence.trust.origin)
            certificate.check_signed(signed, "xinqiao/ask/v1", a[2], [q[7]], self.leaf[4])
        with step("altered"):
            signed = read(stated[2], SIGNED)
            r = self.response = read(signed[1], RESPONSE)
            must([r[k] for k in range(1, 7)] == ["SM-1", a[6], self.entry[3], a[1], a[2], a[4]], "another response")
            must(q[19] - 30000 <= r[7] <= q[20] + 30000 and 0 <= r.get(12, 0) <= r[7], "a response of another time")
            certificate.check_signed(signed, "xinqiao/answer/v1", a[1], [frame[4], q[8]], r[7])
            self.read_content(r, q[11] or [])

    def read_content(self, r, views):
        must(len(r.keys() & {8, 13, 14}) == (r[6] == 1), "a content that does not fit the outcome")
        self.views = [v for v in views if 13 not in r or not is_total(v)]
        self.total_views = [v for v in views if v not in self.views]
        self.rows, self.totals = [], {}
        if 8 in r:
            self.rows = [self.read_row({2: r[8]})]
        if 13 in r:
            self.rows = [self.read_row(row) for row in r[13].get(4, [])]
            self.totals = by_view(r[13].get(5, []), self.total_views)
        must(14 not in r or FILE.fullmatch(r[14]), "a table that names no file")

    def read_row(self, row):
        must(len(row) == 1, "a row that is empty, or of two kinds")
        if 1 in row:
            return by_view(row[1], self.views), {}
        values = [{1: d[2], 4: 5, 5: d[3]} for d in row[2].get(4, [])]
        body = read(row[2][1], MATERIAL)
        return by_view(values + row[2].get(5, []), self.views), body if 12 in body else {}


class Page:
    """The page of a response certificate in one language."""

    def __init__(self, certificate, lang):
        self.certificate, self.lang = certificate, lang

    def text(self, key, *values):
        return TEXTS[key][self.lang == "en"] % values

    def name(self, chinese, english):
        return english if self.lang == "en" and english else chinese

    @staticmethod
    def time(ms):
        return clock(ms).removesuffix(" +08:00")

    @staticmethod
    def one_line(s):
        return HIDDEN.sub("\ufffd", re.sub("[ \t\r\n\xa0\u3000]+", " ", s).strip(" "))

    def html(self):
        def clean(s):
            return escape(self.one_line(s))
        c, lines = self.certificate, []
        recipient = self.name(*c.name(c.exporter, c.download))
        for title, rows in self.blocks(recipient):
            lines += ["<h2>%s</h2>" % clean(title), "<table>"]
            lines += ["<tr><th>%s</th><td>%s</td></tr>" % (clean(label), clean(value)) for label, value in rows]
            lines += ["</table>"]
        parts = {"LANG": self.lang, "TITLE": clean(self.text("title", recipient)), "CLAIM": escape(self.text("claim")),
                 "BLOCKS": "\n".join(lines)}
        return re.sub("|".join(parts), lambda found: parts[found[0]], CERTIFICATE_PAGE).encode()

    def labelled(self, lines):
        return [(self.text(key), value) for key, value in lines]

    def blocks(self, recipient):
        c = self.certificate
        lines = [("recipient", recipient), ("count", str(len(c.materials)))]
        retracted = [str(number) for number, m in enumerate(c.materials, 1) if 3 in m.stated]
        lines += [("caution", self.text("retracted", ", ".join(retracted)))] if retracted else []
        lines += [("omitted", self.text("omitted-count", c.statement[2]))] if 2 in c.statement else []
        lines += [("downloaded", self.time(c.downloaded)),
                  ("download-entry", "%s %d" % (c.evidence.trust.origin, c.download)), ("use", self.text("use-limit"))]
        yield self.text("summary"), self.labelled(lines)
        for number, m in enumerate(c.materials, 1):
            item = c.item(m.body)
            title = self.name(item.get(3), item.get(4)) or m.request[9]
            yield self.text("material", number, title), self.labelled(self.particulars(m, item))
            yield from self.content(number, m, {field.get(1): field for field in reversed(item.get(6) or [])})
        limits = [(key, self.text(key + "-limit")) for key in ("later", "complete", "names", "paper")]
        yield self.text("limits"), self.labelled(limits)

    def particulars(self, m, item):
        def named(names, code):
            name = self.name(names[1], names[2])
            return self.text("named", name, code) if name else code
        q, r, document = m.request, m.response, m.request[10].get(3, "")
        lines = [("caution", self.text(m.stated[3]))] if 3 in m.stated else []
        subject = [self.text(document) if document in TEXTS else document, q[10].get(4, ""), q[10][2]]
        lines += [("holder", self.name(*self.certificate.name(q[6], m.index))), ("about", " ".join(subject))]
        lines += [("subject-name", q[24])] if 24 in q else []
        titles = {p.get(1): self.name(p.get(4), p.get(5)) for p in item.get(25, [])}
        lines += [("period", "%s %s" % (titles.get(name) or name, q[25][name])) for name in sorted(q.get(25, {}))]
        units = {"Y": "years", "M": "months", "W": "weeks", "D": "days"}
        period = " ".join(self.text(units[u], n) for n, u in re.findall("([0-9]+)([YMWD])", r.get(10, "")))
        return lines + [("case", q[14][1]), ("exchange", q[3].hex()),
                        ("matter", named(m.stated[4], q[13])), ("purpose", named(m.stated[5], q[12])),
                        ("as-of", self.time(r.get(12, r[7]))), ("recorded", self.time(m.leaf[4])),
                        ("retention", self.text("retention-from", period)),
                        ("entry", self.text("named", m.index, m.entry[3].hex()))]

    def content(self, material, m, fields):
        def lines(views, found):
            return [(self.label(v[1], fields.get(v[1], {})), self.value(m, v, found[view_key(v)], fields.get(v[1], {})))
                    for v in views]
        if 14 in m.response:
            yield self.text("content", material), self.labelled([("table", self.whole(m.response[14], {}))])
        elif m.response[6] == 2 or m.views and not m.rows:
            result = self.text("no-record-in" if m.request.get(25) else "no-record")
            yield self.text("content", material), self.labelled([("result", result)])
        for number, (found, licence) in enumerate(m.rows, 1):
            validity = [(key, self.time(1000 * (licence[k] - less)))
                        for key, k, less in (("valid-from", 9, 0), ("valid-until", 10, 1)) if k in licence]
            title = ("content-of", material, number, len(m.rows)) if len(m.rows) > 1 else ("content", material)
            yield self.text(*title), lines(m.views, found) + self.labelled(validity)
        if m.totals:
            yield self.text("totals", material), lines(m.total_views, m.totals)

    def label(self, code, field):
        title, unit = self.name(field.get(2), field.get(3)), field.get(11)
        if not title or not unit or "(%s)" % unit in title:
            return title or code
        if title != field.get(2):
            return "%s (%s)" % (title, unit)
        return title if "（%s）" % unit in title else "%s（%s）" % (title, unit)

    def value(self, m, view, finding, field):
        mode, result = view[2], finding.get(3)
        if mode == 5:
            return self.whole(finding.get(5, ""), field)
        if mode == 4:
            return self.text("masked", finding[5]) if 5 in finding else self.text("empty")
        if mode == 1:
            return self.text("exists" if result else "absent")
        if mode == 2:
            return self.text("same" if result else "differs", m.request.get(22, {}).get(view[1], ""))
        predicate = view.get(3, "")
        starts = [("age", "age")] * (view[1] != "age") + [("count(", "rows"), ("sum(", "sum"), ("", "value")]
        key = next(key for start, key in starts if predicate.startswith(start))
        condition = "%s %s %s" % (self.text(key), "≥" if ">=" in predicate else "≤", predicate.rpartition("=")[2])
        return self.text("holds" if result else "fails", condition)

    def whole(self, value, field):
        """A value in the mode value."""
        file, data = FILE.fullmatch(value), value.encode()
        if not value:
            return self.text("empty")
        if file:
            return self.text("file", file[3], int(file[2]), file[1])
        if field.get(4) == "image" or len(data) > 65536:
            return self.text("image" if field.get(4) == "image" else "large", len(data), sm3(data).hex())
        return value if self.one_line(value) == value else self.text("cleaned", value)


CERTIFICATE_PAGE = """<!DOCTYPE html>
<html lang="LANG">
<head>
<meta charset="utf-8">
<meta name="generator" content="xinqiao-printable/1">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>TITLE</title>
<style>
body{font:1em/1.5 sans-serif;max-width:48em;margin:1em auto;padding:0 .8em;overflow-wrap:anywhere}
h1{font-size:1.5em}h2{font-size:1.1em;margin:1.5em 0 .5em;break-after:avoid}
table{border:1px solid #777;border-collapse:collapse;width:100%;margin:0 0 .7em;break-inside:avoid}
th,td{padding:.15em .5em;text-align:left;vertical-align:top}th{width:7em;font-weight:normal;color:#444}
@media print{body{font-size:11pt;max-width:none}section+section{break-before:page}}
</style>
</head>
<body>
<main>
<section lang="LANG">
<h1>TITLE</h1>
<p>CLAIM</p>
BLOCKS
</section>
</main>
</body>
</html>
"""
TEXTS = {
    "title": ("%s收到的共享材料证明", "Certificate of the materials that %s received"),
    "claim": (
        "本证明以核验结果为准：请用 xqverify 或核验页检查下载的原文件，信任文件须直接向主管部门索取。",
        "Rely on this certificate only after checking the downloaded file with xqverify or the verify page. Get "
        "the trust file from the sharing authority itself."),
    "summary": ("概要（北京时间）", "Summary (Beijing time)"),
    "recipient": ("需求部门", "Recipient"),
    "count": ("材料份数", "Materials"),
    "omitted": ("未列入的材料", "Not included"),
    "omitted-count": (
        "本办件另有 %d 份材料已无法读取或无法出具证明。",
        "Other materials of this case that could not be read or certified: %d"),
    "downloaded": ("下载时间", "Downloaded"),
    "download-entry": ("本次下载的台账条目", "Ledger entry of the download"),
    "entry": ("台账条目", "Ledger entry"),
    "use": ("使用限制", "Permitted use"),
    "use-limit": (
        "每份材料只能用于其注明的用途和办件，以及证明需求部门当时收到的内容，不得用于其他用途。保存期限届满后须销毁本"
        "文件，依法应当归档的除外。",
        "Each material may be used only for its stated purpose and case, and as evidence of what the recipient was "
        "told. No other use is permitted. Destroy this file when the retention period ends, unless the law "
        "requires it to be archived."),
    "material": ("材料 %d：%s", "Material %d: %s"),
    "caution": ("注意", "Caution"),
    "retracted": (
        "提供部门此后已更正或召回第 %s 号材料。",
        "The holder has since corrected or recalled material no. %s."),
    "corrected": (
        "提供部门此后已更正这份材料。以下是更正前的内容，不得再作为办理依据。",
        "The holder has since corrected this material. This is what it said before. Do not base a decision on it."),
    "recalled": (
        "提供部门此后已召回这份材料。以下是当时的内容，不得再作为办理依据。",
        "The holder has since recalled this material. This is what it said before. Do not base a decision on it."),
    "holder": ("提供部门", "Holder"),
    "about": ("当事人", "About"),
    "subject-name": ("请求中的姓名", "Name in the request"),
    "period": ("期间", "Period"),
    "case": ("办件号", "Case"),
    "exchange": ("交换编号", "Exchange ID"),
    "matter": ("事项", "Matter"),
    "purpose": ("用途", "Purpose"),
    "named": ("%s（%s）", "%s (%s)"),
    "as-of": ("数据截至", "Data as of"),
    "recorded": ("答复时间", "Time of the response"),
    "retention": ("保存期限", "Retention period"),
    "retention-from": ("自答复之时起 %s", "%s from the time of the response"),
    "years": ("%s 年", "%s year(s)"),
    "months": ("%s 个月", "%s month(s)"),
    "weeks": ("%s 周", "%s week(s)"),
    "days": ("%s 天", "%s day(s)"),
    "content": ("材料 %d 的内容", "Content of material %d"),
    "content-of": ("材料 %d 的内容（第 %d 条，共 %d 条）", "Content of material %d (%d of %d)"),
    "valid-from": ("有效期自", "Valid from"),
    "valid-until": ("有效期至", "Valid until"),
    "result": ("结果", "Result"),
    "no-record": ("提供部门没有查到该号码的有效记录。", "The holder had no valid record under this number."),
    "no-record-in": (
        "提供部门没有查到该号码在上述期间的有效记录。",
        "The holder had no valid record under this number for the period above."),
    "totals": ("材料 %d 的汇总", "Totals of material %d"),
    "table": ("数据表", "Table"),
    "empty": ("（空）", "(empty)"),
    "file": ("文件不随附。类型 %s，%d 字节，SM3 %s", "A file that is not enclosed: %s, %d bytes, SM3 %s"),
    "large": (
        "文本过长，此处不显示，xqverify -o json 可输出。%d 字节，SM3 %s",
        "A text that is too long to show here; xqverify -o json prints it: %d bytes, SM3 %s"),
    "image": (
        "图片，此处不显示，xqverify -o json 可输出。%d 字节，SM3 %s",
        "An image that is not shown here; xqverify -o json prints it: %d bytes, SM3 %s"),
    "cleaned": (
        "%s（换行、空白或不可见字符未照原样显示，xqverify -o json 可输出原文）",
        "%s (line breaks, spaces or invisible characters differ; xqverify -o json prints the exact text)"),
    "masked": ("%s（部分隐去）", "%s (partly hidden)"),
    "exists": ("有此项内容（未提供具体内容）", "Has a value, which was not released"),
    "absent": ("无此项内容", "Has no value"),
    "same": ("与“%s”一致", "Matches “%s”"),
    "differs": ("与“%s”不一致", "Does not match “%s”"),
    "holds": ("%s：是", "%s: yes"),
    "fails": ("%s：否", "%s: no"),
    "age": ("年龄", "Age"),
    "rows": ("条数", "Count"),
    "sum": ("合计", "Sum"),
    "value": ("数值", "Value"),
    "passport": ("护照", "Passport"),
    "hk_macao_permit": ("港澳居民来往内地通行证", "Travel permit for Hong Kong and Macao residents"),
    "taiwan_permit": ("台湾居民来往大陆通行证", "Travel permit for Taiwan residents"),
    "foreign_resident": ("外国人永久居留身份证", "Foreign permanent resident ID card"),
    "birth_certificate": ("出生医学证明", "Birth certificate"),
    "limits": ("离线核验无法得知的事项", "What an offline check cannot know"),
    "later": ("此后的变化", "Later changes"),
    "later-limit": (
        "记录是否已变更、更正或召回。本证明只注明需求部门在下载时告知的更正和召回；现状请询问提供部门。",
        "Whether a record has been changed, corrected or recalled. This certificate shows only the corrections and "
        "recalls that the recipient stated at the download. Ask the holder about the present."),
    "complete": ("其他材料", "Other materials"),
    "complete-limit": (
        "需求部门是否还收到过其他材料。这可以在台账中查明。",
        "Whether the recipient received other materials too. The ledger can show that."),
    "names": ("名称", "Names"),
    "names-limit": (
        "事项和用途的名称是否准确。名称由需求部门填写，请求中载明的是括号内的代码。",
        "Whether the names of the matter and the purpose are right. The recipient supplied them; its request has "
        "the codes in brackets."),
    "paper": ("打印件", "Paper"),
    "paper-limit": (
        "打印件是否属实。请与核验通过的文件逐项比对。",
        "Whether a printout is genuine. Compare it with the checked file."),
}


# --- Fork file [9] -----------------------------------------------------------------------------------------------------

def check_fork(data, trust):
    try:
        f = json.loads(data.decode())
        must(len(data) <= 1048576 and json_text(f, indent=2) + "\n" == data.decode(), "not in its one form")
        proof = {"prefix", "path"} & f.keys()
        exact(f, "format origin convicts first second %scertificates" % "".join(k + " " for k in ("prefix", "path") if k in proof))
        must(f["format"] == "xinqiao-fork/1", "another format")
        first, second = Head(of_type(f["first"], str).encode()), Head(of_type(f["second"], str).encode())
        must(first.origin == second.origin == f["origin"], "a head of another ledger")
        chains = [base64_exact(c) for c in of_type(f["certificates"], list)]
        must(chains == sorted(set(chains)), "certificates out of order")
    except (Malformed, ValueError, AttributeError, RecursionError) as e:
        raise NotProven("fork", str(e)) from None
    need(f["origin"] == trust.origin, "origin", "another ledger than the trusted one")
    try:
        trust.check_root()
        certificates = {(split_chain(c)[0].common_name(), sm3(c)): c for c in chains}
    except (Malformed, KeyError) as e:
        raise NotProven("certificate", str(e)) from None
    check_contradiction(f, first, second)
    signers = Signers(trust, certificates)
    both = sorted(signers.cosigned(first).keys() & signers.cosigned(second).keys())
    need(both == f["convicts"], "fork", "it names others than those who signed both heads")
    need(both, "nobody-convicted")
    need(not signers.idle, "unknown-file", "a certificate that nothing was signed with")


def check_contradiction(f, first, second):
    if first.size == second.size:
        need("prefix" not in f and "path" not in f, "fork", "a proof where sizes are equal")
        need(first.root != second.root, "contradiction")
        return
    try:
        prefix, path = hex_hash(f.get("prefix")), [hex_hash(h) for h in f.get("path", [])]
        must(first.size < second.size, "the larger head stands first")
        must(continues(first.size, prefix, second.size, second.root, path), "the path does not lead to the second root")
    except (Malformed, TypeError) as e:
        raise NotProven("fork", str(e)) from None
    need(prefix != first.root, "contradiction")


# --- Command line ------------------------------------------------------------------------------------------------------

def verify(data, trust_data, signed):
    """Returns for what is proven, and raises why not."""
    try:
        trust = Trust(trust_data)
    except Malformed as e:
        raise NotProven("trust", str(e)) from None
    if data[:4] == b"PK\3\4" or len(data) >= 22 and data[-22:-18] == b"PK\5\6":
        Evidence(unpack(data), trust, signed)
    elif len(data) <= 1 << 28 and MARKER in (page := data.removeprefix(b"\xef\xbb\xbf").replace(b"\r\n", b"\n")):
        ResponseCertificate(page, trust, signed)
    elif b"xinqiao-fork/1" in data[:1048577] or b'"convicts": ' in data[:1048577]:
        check_fork(data, trust)
    else:
        raise NotEvidence("neither an evidence file nor a fork file")


def verdict(path, trust_path, signed=True):
    """The exit status, and a line that says why."""
    try:
        with open(path, "rb") as file, open(trust_path, "rb") as trust:
            verify(file.read(), trust.read(), signed)
    except NotProven as e:
        return 3, "not proven: %s" % e
    except (NotEvidence, OSError) as e:
        return 2, "error: %s" % e
    return 0, "proven"


def main(arguments):
    if arguments in (["--list"], ["--unsigned"]):
        for line in sys.stdin:
            print(verdict(*line.rstrip("\n").split("\t"), arguments == ["--list"])[1], flush=True)
        return 0
    if len(arguments) != 3 or arguments[1] != "--trust":
        print(__doc__.split("\n\n")[1], file=sys.stderr)
        return 2
    status, line = verdict(arguments[0], arguments[2])
    print(line, file=sys.stderr if status == 2 else sys.stdout)
    return status


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
