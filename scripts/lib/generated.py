"""What a script writes into the tree from a source elsewhere in it: written, or only compared (--check)."""
import sys


def write_or_check(root, wanted, remedy):
    """Writes the texts of `wanted`, by path, that differ. With --check on the command line it names them instead, with the
    command that writes them, and ends with 1 when there are any."""
    old = [path for path, text in wanted.items() if not path.exists() or path.read_text() != text]
    if "--check" in sys.argv[1:]:
        for path in old:
            print(f"{path.relative_to(root)} is not what scripts/{sys.argv[0].rsplit('/', 1)[-1]} writes: {remedy}")
        sys.exit(1 if old else 0)
    for path in old:
        path.write_text(wanted[path])
        print("wrote", path.relative_to(root))
