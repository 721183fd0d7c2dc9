#!/usr/bin/env python3
"""Says what docs/reference/threat-model.md says of release builds, of the programs themselves, by readelf; ends with 1 when it is not so.

scripts/hardened.py PROGRAM...
"""
import pathlib
import re
import subprocess
import sys


def shown(option, program):
    return subprocess.run(["readelf", "-W", option, program], capture_output=True, text=True, check=True).stdout


ENDBR64 = b"\xf3\x0f\x1e\xfa"  # where indirect calls and jumps may land; the start files alone have about twenty


def missing(program):
    """What a program lacks, in words."""
    segments, dynamic, symbols = shown("-l", program), shown("-d", program), shown("--dyn-syms", program)
    intel = "X86-64" in shown("-h", program)
    content = pathlib.Path(program).read_bytes()
    # A static program imports no symbol. It has the messages of these checks, as do the libraries in it.
    static = "INTERP" not in segments
    checks = {
        "position-independent code": re.search(r"\(FLAGS_1\).*\bPIE\b", dynamic),
        "read-only relocations": "GNU_RELRO" in segments and re.search(r"\(FLAGS(_1)?\).*\b(BIND_)?NOW\b", dynamic),
        "a stack that is not executed": re.search(r"GNU_STACK.*\bRW +0x", segments),
        "no segment that is written and executed": not re.search(r"^ +LOAD .*\bRWE\b", segments, re.M),
        "stack protectors": b"stack smashing detected" in content if static else "__stack_chk_fail" in symbols,
        "_FORTIFY_SOURCE": b"buffer overflow detected" in content if static else re.search(r"\b__\w+_chk@", symbols),
        "the mark for shadow stacks": not intel or "SHSTK" in shown("-n", program),
        "places for indirect branches to land": not intel or content.count(ENDBR64) > 100,
        "no search path for libraries of its own": not re.search(r"\((RPATH|RUNPATH)\)", dynamic),
    }
    return [what for what, there in checks.items() if not there]


def main():
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    faults = [f"{program} lacks: {', '.join(lacks)}" for program in sys.argv[1:] if (lacks := missing(program))]
    print("\n".join(faults) if faults else f"hardened: {len(sys.argv) - 1} programs")
    sys.exit(1 if faults else 0)


if __name__ == "__main__":
    main()
