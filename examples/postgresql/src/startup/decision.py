"""Decides whether a member may start Patroni. This module does no I/O.

Patroni trusts its ConfigMaps and the annotations of all pods in its scope. After a restore, these may describe a
deleted database or an original that is still running. So the members of a new group first report what is on their
volumes. Then they reset the ConfigMaps, and Patroni elects a primary among the members that have data.
"""

from dataclasses import dataclass, field

DAMAGED = "damaged"
SEED = "sh /recipe/seed.sh"


@dataclass
class Member:
    reported: bool = False
    database: str = ""  # PostgreSQL's system identifier, DAMAGED, or "" for an empty volume.
    timeline: int = 0
    running: bool = False  # Patroni has started in this pod.
    leads: bool = False


@dataclass
class Facts:
    me: str
    namespace: str
    scope: str
    members: dict[str, Member]  # The members that have a pod.
    wanted: list[str]
    older_claims: list[str] = field(default_factory=list)  # The members whose volumes may have come with data.
    ordered_startup: bool = False
    waited: bool = False  # The other members have had time to start.
    restore_job: str = ""
    original: str = ""  # The other group from which this member's volume was copied.
    shared: list[str] = field(default_factory=list)  # What the copy would use together with that group.
    # The remaining fields come from Patroni's ConfigMaps.
    owned: bool = False  # This group wrote them. They are neither copied nor left over.
    database: str = ""
    initializing: bool = False  # A member has taken Patroni's lock for initdb.
    candidates: list[str] = field(default_factory=list)  # One of them becomes the first primary.
    last_primary: str = ""
    last_standbys: list[str] = field(default_factory=list)
    quorum: int = 0

    def command(self, pod: str, words: str) -> str:
        return f"kubectl exec {pod} -n {self.namespace} -c postgresql -- {words}"

    def with_data(self) -> dict[str, Member]:
        return {name: one for name, one in self.members.items() if one.database not in ("", DAMAGED)}


@dataclass
class Start:
    """Start Patroni."""


@dataclass
class Adopt:
    """Record that the ConfigMaps belong to this group, and keep their contents."""


@dataclass
class Reset:
    """Reset the ConfigMaps, so that one of the candidates becomes the primary. Without data, it runs initdb."""

    candidates: list[str]


@dataclass
class SetAside:
    """Move this member's data directory away."""


@dataclass
class CloneAgain:
    """Clear this member's incomplete data directory, so that Patroni clones the primary."""


@dataclass
class Wait:
    reason: str


Decision = Start | Adopt | Reset | SetAside | CloneAgain | Wait


def decide(facts: Facts) -> Decision:
    running = any(one.running for one in facts.members.values())
    if not facts.owned:
        return Adopt() if running else first_start(facts)
    creators = set() if facts.database else set(facts.candidates) & set(facts.wanted)
    if creators and facts.with_data().keys() <= creators:
        return create(facts)
    data_remains = any(one.database == facts.database for one in facts.with_data().values())
    return join(facts) if running or data_remains else first_start(facts)


def create(facts: Facts) -> Decision:
    if facts.me not in facts.candidates:
        return Wait(f"waiting for {facts.candidates[0]} to create the database. If it does not, its log says why")
    # Patroni cannot resume an interrupted attempt. It would use half a database, and its lock never expires.
    if facts.members[facts.me].database:
        return SetAside()
    return Reset([facts.me]) if facts.initializing else Start()


def join(facts: Facts) -> Decision:
    mine = facts.members[facts.me].database
    if facts.candidates and facts.me not in facts.candidates:
        return Wait(f"waiting for {' or '.join(facts.candidates)} to become the first primary")
    has_primary = any(one.leads for one in facts.members.values())
    # Patroni cannot resume an interrupted clone, and clones only into an empty directory.
    if mine == DAMAGED and has_primary:
        return CloneAgain()
    if mine and facts.database in ("", mine):
        return Start()
    if mine not in ("", DAMAGED):
        return Wait(
            "this volume has a different database than the group. Restore it into a new group, or set it aside and "
            f"clone the primary: {facts.command(facts.me, f'mv /data/pgdata /data/pgdata.{mine}')}"
        )
    # An empty member waits here, because Patroni would run initdb if somebody deleted its ConfigMaps.
    if has_primary:
        return Start()
    holders = list(facts.with_data())
    if len(holders) == 1 and facts.waited and not unreported(facts):
        return Wait(
            f"only {holders[0]} still has data, and it may lack the latest commits. "
            f"To make it the primary: {facts.command(holders[0], SEED)}"
        )
    absent = [name for name in facts.last_standbys if name not in holders]
    if holders and absent and facts.last_primary not in holders and facts.waited:
        return Wait(
            f"there is no primary, because only {' or '.join(absent)} may have the latest commits. If that data "
            f"cannot return, run this in the member with the most data: {facts.command(holders[0], SEED)}"
        )
    return Wait("this volume has no database, and there is no primary to clone yet")


def first_start(facts: Facts) -> Decision:
    holders = facts.with_data()
    if not holders:
        return start_without_data(facts)
    # Patroni compares only WAL positions, and a deposed primary can be far ahead on an abandoned timeline.
    newest = max(one.timeline for one in holders.values())
    candidates = sorted(name for name, one in holders.items() if one.timeline == newest)
    # Empty members name the command too, because a condition shows the message of only one member.
    source = facts.me if facts.me in holders else candidates[0]
    seed = f"To use the data of {source} and set all other data aside: {facts.command(source, SEED)}"
    if len({one.database for one in holders.values()}) > 1:
        return Wait(f"the members' volumes have different databases. {seed}")
    missing = unreported(facts)
    if missing and not can_start_without(missing, facts):
        reason = f"waiting for {missing[0]} to start, because its volume may have newer data"
        return Wait(f"{reason}. {seed}" if facts.waited else reason)
    if facts.me not in candidates:
        return Wait(f"waiting for {candidates[0]} to start with its data. If it does not, its log says why")
    if facts.shared:
        return Wait(
            f"this copy would use the {' and the '.join(facts.shared)} of {facts.original}. If that group still runs, "
            f"block this with a NetworkPolicy. Then: {facts.command(facts.me, 'rm /data/group')}"
        )
    return Reset(candidates)


def can_start_without(missing: list[str], facts: Facts) -> bool:
    holders = facts.with_data()
    known = facts.last_primary in facts.wanted and all(one.database == facts.database for one in holders.values())
    if all(is_held_back(name, facts) and not (known and name in facts.older_claims) for name in missing):
        return True
    # Patroni's rule: the last primary has every commit, and so does one of any quorum + 1 synchronous standbys.
    complete = facts.last_primary in holders or len(holders.keys() & facts.last_standbys) > facts.quorum
    return known and complete and facts.waited


def start_without_data(facts: Facts) -> Decision:
    has_served = facts.database or facts.last_primary
    for name in unreported(facts):
        held_back = is_held_back(name, facts)
        if name in facts.older_claims and held_back and facts.me not in facts.older_claims:
            return Wait(f"the volume of {name} may have data. Set startup.policy to Parallel, so that its pod starts")
        if not held_back and (name in facts.older_claims or has_served or not facts.waited):
            return Wait(f"waiting for {name} to start, because its volume may have data")
    for name, one in facts.members.items():
        if one.database == DAMAGED:
            return Wait(
                f"the data of {name} is incomplete: it has no global/pg_control, or pg_basebackup has not finished. "
                "Restore its volume again"
            )
    if facts.restore_job:
        return Wait(
            f"waiting for the Job {facts.restore_job}. If its pod cannot mount the volume, hibernate the group until "
            f"the Job is complete. To start without the dump, delete the Job and the ConfigMap {facts.restore_job}"
        )
    if facts.database:
        return Wait(
            "all volumes are empty, but Patroni remembers a database. Restore a backup, or start an empty database: "
            f"kubectl delete configmap -n {facts.namespace} -l cluster-name={facts.scope}"
        )
    return Reset([facts.me])


def unreported(facts: Facts) -> list[str]:
    return [name for name in facts.wanted if not facts.members.get(name, Member()).reported]


def is_held_back(name: str, facts: Facts) -> bool:
    """With OrderedReady, the operator creates this pod only after the earlier members are serving."""
    return facts.ordered_startup and name not in facts.members
