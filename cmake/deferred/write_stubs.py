"""Writes stubs that load a shared library when one of its functions is first called.

Usage: write_stubs.py LIBRARY OUTPUT.c. The stubs are for x86-64, and call loader.cpp.
"""
import pathlib
import re
import subprocess
import sys

# An entry is the function's address, or null before the first call, and then the function's name.
STUB = """
.text
.globl {name}
.hidden {name}
.type {name}, @function
{name}:
    lea .L{name}(%rip), %r11
    jmp .Lcall
.data
.balign 8
.L{name}:
    .quad 0
    .asciz "{name}"
"""
INTEGER_ARGUMENTS = "rdi rsi rdx rcx r8 r9 rax".split()  # rax counts a variadic call's floats
FLOAT_ARGUMENTS = [f"xmm{number}" for number in range(8)]


def dispatcher(soname: str) -> str:
    """Jumps to the function of the entry in r11, with the caller's arguments and stack."""
    slots = [(register, f"{8 * index}(%rsp)")
             for index, register in enumerate(INTEGER_ARGUMENTS + FLOAT_ARGUMENTS)]
    size = 8 * (len(slots) | 1)  # with the return address, a multiple of 16
    return "\n".join([
        ".section .rodata", f'.Lsoname: .asciz "{soname}"', ".text",
        ".Lcall:", "cmpq $0, (%r11)", "je .Lload", "jmp *(%r11)",
        ".Lload:", f"sub ${size}, %rsp", *(f"movq %{name}, {slot}" for name, slot in slots),
        "lea .Lsoname(%rip), %rdi", "mov %r11, %rsi", "call foreshardLoadDeferred",
        "mov %rax, %r11", *(f"movq {slot}, %{name}" for name, slot in slots),
        f"add ${size}, %rsp", "jmp *%r11"])


def main(library: str, output: str) -> None:
    dynamic = subprocess.check_output(["objdump", "-p", library], text=True)
    symbols = subprocess.check_output(["nm", "-D", "--defined-only", library], text=True)
    soname = re.findall(r"SONAME +(\S+)", dynamic)[0]
    names = sorted(set(re.findall(r" T (\w+)", symbols)) - {"_init", "_fini"})
    text = "".join(STUB.format(name=name) for name in names) + dispatcher(soname)
    lines = ('"' + line.replace('"', r'\"') + r'\n"' for line in text.splitlines())
    pathlib.Path(output).write_text("__asm__(\n" + "\n".join(lines) + ");\n")


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(*sys.argv[1:])
