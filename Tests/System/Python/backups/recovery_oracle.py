"""What the manual says that a recovery selects, computed from the whole state at every revision."""

from typing import Any, NamedTuple

Object = dict[str, Any]
HALT = "keelson.dev/undo"


class Kind(NamedTuple):
    name: str
    api_version: str
    is_namespaced: bool = True

    def path(self, namespace: str = "") -> str:
        root = "/api/v1" if self.api_version == "v1" else f"/apis/{self.api_version}"
        place = f"/namespaces/{namespace}" if namespace else ""
        return f"{root}{place}/{self.name.lower()}s"


KINDS = {kind.name.lower(): kind for kind in [
    Kind("Namespace", "v1", is_namespaced=False),
    Kind("Tenant", "example.test/v1", is_namespaced=False),
    Kind("ConfigMap", "v1"),
    Kind("Secret", "v1"),
    Kind("ServiceAccount", "v1"),
    Kind("RoleBinding", "rbac.authorization.k8s.io/v1"),
]}


class Key(NamedTuple):
    kind: str
    name: str
    namespace: str = ""

    @property
    def path(self) -> str:
        return f"{KINDS[self.kind].path(self.namespace)}/{self.name}"

    @property
    def container(self) -> "Key":
        return Key("namespace", self.namespace)


State = dict[Key, Object]


def uid(item: Object | None) -> str | None:
    return item and item["metadata"]["uid"]


def owners(item: Object) -> set[str]:
    return {owner["uid"] for owner in item["metadata"].get("ownerReferences", [])}


def is_alive(item: Object | None) -> bool:
    return item is not None and "deletionTimestamp" not in item["metadata"]


def is_halted(item: Object | None) -> bool:
    return item is not None and HALT in item["metadata"].get("finalizers", [])


def contents(item: Object | None) -> Object | None:
    """Leaves out what the garbage collector changes when one of several owners is gone, and what counts updates."""
    if item is None:
        return None
    metadata = {name: value for name, value in item["metadata"].items() if name not in ("ownerReferences", "managedFields", "generation")}
    return item | {"metadata": metadata}


def family(root: Key, state: State) -> set[Key]:
    """Returns an object with everything that it contains or owns."""
    found = {root}
    while True:
        uids = {uid(state[key]) for key in found}
        more = {key for key, item in state.items() if is_alive(item) and (key.container in found or owners(item) & uids)}
        if more <= found:
            return found
        found |= more


def survivors(state: State) -> set[Key]:
    """Returns the objects that remain when all finalizers and controllers have finished."""
    left = {key for key, item in state.items() if is_alive(item)}
    while True:
        uids = {uid(state[key]) for key in left}
        gone = {key for key in left if key.namespace and key.container not in left or owners(state[key]) and not owners(state[key]) & uids}
        if not gone:
            return left
        left -= gone


class History:
    def __init__(self, revision: int) -> None:
        self.states: dict[int, State] = {revision: {}}
        self.first = self.last = revision

    @property
    def now(self) -> State:
        return self.states[self.last]

    def append(self, state: State) -> None:
        self.last += 1
        self.states[self.last] = state

    def deletions(self, since: int) -> dict[Key, int]:
        """Returns the revision before each key's last deletion started."""
        found: dict[Key, int] = {}
        for revision in range(since, self.last):
            for key, old in self.states[revision].items():
                new = self.states[revision + 1].get(key)
                # A replacement has a removal and a creation.
                new = new or self.states.get(revision + 2, {}).get(key)
                if is_halted(new):
                    # A recovery lets the finalizers of the object that it replaces run. That is no deletion.
                    continue
                if is_alive(old) and not is_alive(new):
                    found[key] = revision
                elif new and (uid(new) != uid(old) or key not in self.states[revision + 1]):
                    # Whether this counts as a deletion depends on the creation times, which no seed fixes.
                    found.pop(key, None)
        return found

    def selection(self, roots: dict[Key, int], are_named: bool) -> dict[Key, int]:
        """Returns the revision of each object that returns. Of two with one name, a named or else the later one does."""
        selected: dict[Key, int] = {}
        for root in sorted(roots, key=roots.get):
            selected |= dict.fromkeys(family(root, self.states[roots[root]]), roots[root])
        return selected | roots if are_named else selected
