"""Writes the completion of a program's verbs, flags and values: for bash, zsh and fish, and for kubectl."""

import dataclasses
from shlex import quote

from help_text import Command, Flag, first_sentence

# What kubectl completes with names from the cluster: {a flag, its type, or an argument: the words for `kubectl __complete`}
FROM_CLUSTER = {
    "--namespace": "get --namespace",
    "--context": "get --context",
    "--user": "get --user",
    "--cluster": "get --cluster",
    "NODE": "get nodes",
    "POD": "get pods",
    "GROUP": "get statefulgroups",
}


def header(program: Command) -> str:
    return f"# Completion of {program.name}, generated from its --help."


def scopes(program: Command) -> list[tuple[str, Command]]:
    """(verb, command); the verb is empty for the program itself."""
    shared = [flag for verb in program.verbs if verb.name == "options" for flag in verb.flags]

    def with_shared(command: Command) -> Command:
        """Only the verb `options` lists kubectl's global flags. They concern every command that has --kubeconfig."""
        if not any("--kubeconfig" in flag.names for flag in command.flags):
            return command
        known = {flag.names for flag in command.flags}
        return dataclasses.replace(command, flags=command.flags + [flag for flag in shared if flag.names not in known])

    return [("", with_shared(program)), *((verb.name, with_shared(verb)) for verb in program.verbs)]


def valued(program: Command) -> list[tuple[str, Flag]]:
    """(pattern of `case` for VERB:FLAG, flag) of all flags that take a value."""
    return [
        ("|".join(f"{verb}:{name}" for name in flag.names), flag)
        for verb, command in scopes(program)
        for flag in command.flags
        if flag.value
    ]


def function_name(program: Command) -> str:
    return "_" + program.name.replace("-", "_")


def bash(program: Command) -> str:
    def value(flag: Flag) -> str:
        return "compopt -o default 2>/dev/null" if flag.takes_path else f"words={quote(' '.join(flag.choices))}"

    def words(command: Command) -> str:
        return quote(
            " ".join([verb.name for verb in command.verbs] + [name for flag in command.flags for name in flag.names])
        )

    cases = [f"    {pattern}) {value(flag)} ;;" for pattern, flag in valued(program)]
    cases += [f"    {verb}:*) words={words(command)} ;;" for verb, command in scopes(program)]
    newline = "\n"
    return f"""{header(program)}
{function_name(program)}() {{
  local current=${{COMP_WORDS[COMP_CWORD]}} before=${{COMP_WORDS[COMP_CWORD - 1]}} verb='' words='' word
  # bash makes three words of --flag=value.
  if [[ $current == = ]]; then current=''; elif [[ $before == = ]]; then before=${{COMP_WORDS[COMP_CWORD - 2]}}; fi
  for word in "${{COMP_WORDS[@]:1:COMP_CWORD-1}}"; do
    if [[ -z $verb && " {" ".join(verb.name for verb in program.verbs)} " == *" $word "* ]]; then verb=$word; fi
  done
  case $verb:$before in
{newline.join(cases)}
  esac
  mapfile -t COMPREPLY < <(compgen -W "$words" -- "$current")
}}
complete -F {function_name(program)} {program.name}
"""


def zsh(program: Command) -> str:
    def specs(command: Command) -> str:
        found = []
        for flag in command.flags:
            text = first_sentence(flag.text).replace("\\", "\\\\").replace("[", r"\[").replace("]", r"\]")
            action = "_files" if flag.takes_path else f"({' '.join(flag.choices)})" if flag.choices else " "
            for name in flag.names:
                joined = "=" if name.startswith("--") else "+"
                found.append(f"*{name}{joined}[{text}]:{flag.value}:{action}" if flag.value else f"{name}[{text}]")
        return " ".join(quote(spec) for spec in found + [f":{name}: " for name, _ in command.arguments])

    lines = [f"#compdef {program.name}", header(program)]
    if not program.verbs:
        return "\n".join([*lines, f"_arguments {specs(program)}", ""])
    return "\n".join(
        [
            *lines,
            "local curcontext=$curcontext state line",
            f"local -a verbs=({' '.join(quote(f'{verb.name}:{verb.summary}') for verb in program.verbs)})",
            f"_arguments -C {specs(dict(scopes(program))[''])} ': :->verb' '*:: :->rest' && return",
            "case $state:$words[1] in",
            "  verb:*) _describe verb verbs ;;",
            *(f"  rest:{verb}) _arguments {specs(command)} ;;" for verb, command in scopes(program) if verb),
            "esac",
            "",
        ]
    )


def fish(program: Command) -> str:
    def text(value: str) -> str:
        return "'" + value.replace("\\", "\\\\").replace("'", "\\'") + "'"

    start = f"complete -c {program.name}"
    no_verb = (
        f" -n {text('not __fish_seen_subcommand_from ' + ' '.join(v.name for v in program.verbs))}"
        if program.verbs
        else ""
    )
    lines = [header(program), f"{start} -f"]
    lines += [f"{start}{no_verb} -a {verb.name} -d {text(verb.summary)}" for verb in program.verbs]
    for verb, command in scopes(program):
        condition = f" -n '__fish_seen_subcommand_from {verb}'" if verb else no_verb
        for flag in command.flags:
            names = " ".join(f"-l {name[2:]}" if name.startswith("--") else f"-s {name[1:]}" for name in flag.names)
            value = " -r -F" if flag.takes_path else f" -x -a {text(' '.join(flag.choices))}" if flag.value else ""
            lines.append(f"{start}{condition} {names}{value} -d {text(first_sentence(flag.text))}")
    return "\n".join([*lines, ""])


def kubectl(program: Command) -> str:
    """kubectl 1.26 and newer runs kubectl_complete-PLUGIN with the words typed so far. It reads one proposal a line, with a
    description after a tab, and then a directive of Cobra: :0 also completes files, :4 does not."""

    def offer(pairs: list[tuple[str, str]]) -> str:
        return " ".join(["offer", *(quote(f"{word}\t{text}" if text else word) for word, text in pairs)])

    def value(flag: Flag) -> str:
        source = FROM_CLUSTER.get(flag.names[-1]) or FROM_CLUSTER.get(flag.value)
        return (
            "echo :0"
            if flag.takes_path
            else f"ask {source}"
            if source
            else offer([(choice, "") for choice in flag.choices])
        )

    def argument(command: Command) -> str:
        source = FROM_CLUSTER.get(command.arguments[0][0]) if command.arguments else None
        return f"ask {source}" if source else offer([(verb.name, verb.summary) for verb in command.verbs])

    cases = [f"  {pattern}) {value(flag)} ;;" for pattern, flag in valued(program)]
    for verb, command in scopes(program):
        cases.append(
            f"  {verb}:flags) {offer([(n, first_sentence(flag.text)) for flag in command.flags for n in flag.names])} ;;"
        )
        cases.append(f"  {verb}:argument) {argument(command)} ;;")
    newline = "\n"
    return f"""#!/bin/sh
{header(program)} kubectl runs this file.
offer() {{
  for line; do
    case $line in "$current"*) printf '%s\\n' "$line" ;; esac
  done
  echo :4
}}
ask() {{
  kubectl __complete ${{namespace:+"--namespace=$namespace"}} ${{context:+"--context=$context"}} \\
    ${{kubeconfig:+"--kubeconfig=$kubeconfig"}} "$@" "$current" 2>/dev/null || echo :4
}}

# `wanted` is the flag whose value comes next.
verb='' wanted='' namespace='' context='' kubeconfig=''
while [ $# -gt 1 ]; do
  word=${{wanted:+$wanted=}}$1 wanted=''
  shift
  case $verb:$word in
    *:-n=* | *:--namespace=*) namespace=${{word#*=}} ;;
    *:--context=*) context=${{word#*=}} ;;
    *:--kubeconfig=*) kubeconfig=${{word#*=}} ;;
    {"|".join(pattern for pattern, _ in valued(program))}) wanted=$word ;;
    {"|".join(f":{verb.name}" for verb in program.verbs)}) verb=$word ;;
  esac
done
current=${{1-}}
case $wanted:$current in
  :-*=*) wanted=${{current%%=*}} current=${{current#*=}} ;;
  :-*) wanted=flags ;;
  :*) wanted=argument ;;
esac
case $verb:$wanted in
{newline.join(cases)}
  *) offer ;;
esac
"""
