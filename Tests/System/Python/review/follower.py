"""Reads a chain of `check-access -o json`, and keeps the identities that its steps have gained."""

import json
import re
from typing import NamedTuple

from harness import named
from objects import NODE, NUMBERS, WHO_AM_I, Identity, merged
from support import rbac, subject

SUBJECT = r"(?:User|Group|ServiceAccount) [^\s,]+"
RIGHT = r'(?P<verb>\S+) (?P<plural>[^\s,./]+)(?:\.(?P<group>[^\s,/]+))?(?P<part>/[^\s,]+)?(?: "(?P<name>.+)")?(?: in (?P<scope>[^\s,]+))?'
EVIDENCE = rf"(?:{RIGHT}, by )?(?P<source>step \d+|\w*RoleBinding [^\s,]+)(?:, as (?P<holder>{SUBJECT}))?"
STEPS = {}


def step(pattern):
    """Registers the method that carries out the steps with this text."""

    def register(method):
        STEPS[pattern] = method
        return method

    return register


def short(title):
    """Returns a subject of the report in the syntax of `support.subject`."""
    kind, name = title.split()
    return {"User": "", "Group": "group/", "ServiceAccount": "sa/"}[kind] + name


class Line(NamedTuple):
    """A line of evidence. One without a verb stands for all rights, for a role, or for a step that reads Secrets."""

    verb: str
    plural: str
    group: str
    part: str
    name: str
    scope: str
    source: str
    holder: str


class Follower:
    """`world` has the member. A subclass has the methods for the steps."""

    def __init__(self, world, finding):
        self.world, self.admin, self.finding = world, world.admin, finding
        # Each identity with the titles of the subjects that include it.
        self.identities = []
        # The steps that give a way to read Secrets. A later step cites one, and names the Secret.
        self.readers = {}
        # The steps whose right only the kubelet has.
        self.kubelet_steps = set()
        # The kubelet that runs the pods, and the one that the chain has gained.
        self.node, self.kubelet, self.is_on_host = Identity(world.cluster.client(NODE)), None, False

    def run(self):
        """Raises an AssertionError if a request is denied, or if the chain ends without all rights."""
        try:
            self.adopt(self.world.client_of(self.finding["subject"]))
            for number, each in enumerate(self.finding["chain"], 1):
                self.actor, text = re.fullmatch(rf"({SUBJECT}) (.+)", each["text"]).groups()
                self.source, self.lines = f"step {number}", [self.parse(line) for line in each["evidence"]]
                [(method, match)] = [(method, match) for pattern, method in STEPS.items() if (match := re.fullmatch(pattern, text))]
                winner = method(self, *match.groups(""))
            assert self.identity(winner or self.actor).has_all_rights(), "the chain ends without all rights"
        except Exception as error:
            raise AssertionError(f"{error!r} in {json.dumps(self.finding, indent=1)}") from error
        finally:
            for identity in [self.node, *(identity for identity, _ in self.identities)]:
                identity.connection.close()

    def parse(self, text):
        line = Line(**re.fullmatch(EVIDENCE, text).groupdict(""))
        line = line._replace(holder=line.holder or self.actor)
        if not line.source.startswith("step"):
            namespace, _, name = line.source.split()[1].rpartition("/")
            subjects = self.get(rbac(f"rolebindings/{name}", namespace))["subjects"]
            assert any(subject(short(line.holder)).items() <= each.items() for each in subjects), f"{text}: the binding is another's"
        return line

    # Identities and requests

    def adopt(self, client, headers=None):
        identity = Identity(client, headers)
        self.identities.append((identity, titles := set()))
        user = self.must(identity, "POST", WHO_AM_I, {})["status"]["userInfo"]
        account = re.fullmatch(r"system:serviceaccount:(.+):(.+)", user["username"])
        titles.add(f"ServiceAccount {account[1]}/{account[2]}" if account else f"User {user['username']}")
        titles.update(f"Group {group}" for group in user["groups"])
        return identity

    def adopt_token(self, token):
        self.adopt(self.world.cluster.client(token))

    def identity(self, *titles):
        """Returns one identity that earlier steps have gained, and that all these subjects include."""
        found = [identity for identity, own in self.identities if own.issuperset(titles)]
        assert found, f"no step has gained {titles}"
        return min(found, key=lambda identity: bool(identity.headers))

    def cited(self, verbs, resources, name="", lines=None):
        """Returns the line of this step that allows a request."""
        lines = self.lines if lines is None else lines
        found = [line for line in lines if line.verb in verbs.split() and line.plural + line.part in resources.split()]
        found = [line for line in found if not name or line.name in ("", name)]
        plural, slash, part = resources.split()[0].partition("/")
        general = [line for line in lines if not line.verb and line.source not in self.readers]
        found += [line._replace(verb=verbs.split()[0], plural=plural, part=slash + part) for line in general]
        assert found, f"the step cites no right to {verbs} {resources} {name}"
        return found[0]

    def pair(self, start=0):
        """Returns the identity for a request that needs two rights."""
        return self.identity(*(line.holder for line in self.lines[start : start + 2]))

    def get(self, path):
        response = self.admin.call("GET", path)
        return response.content if response.status == 200 else None

    @staticmethod
    def must(identity, method, path, body=None):
        response = identity.call(method, path, body)
        assert response.status < 300, f"{method} {path}: {response.status} {response.content}"
        return response.content

    def delete(self, collection, name, lines=None):
        line = self.cited("delete deletecollection", collection.split("/")[-1], name, lines)
        selected = f"/{name}?" if line.verb == "delete" else f"?fieldSelector=metadata.name={name}&"
        self.must(self.identity(line.holder), "DELETE", f"{collection}{selected}gracePeriodSeconds=0&propagationPolicy=Background")

    def write(self, line, collection, name, body, identity=None, lines=None):
        identity = identity or self.identity(line.holder)
        path = f"{collection}/{name}"
        if line.verb == "create" and line.name:
            # A POST has no name for the rule to match.
            listed = self.get(collection)
            body = merged(body, named(name, apiVersion=listed["apiVersion"], kind=listed["kind"].removesuffix("List")))
            if self.get(path):
                self.delete(collection, name, lines)
            response = identity.apply(path, body)
            return response.content if response.status == 201 else self.must(identity, "PUT", path, body)
        if line.verb == "create":
            return self.must(identity, "POST", collection, merged(body, named(name)))
        if line.verb == "patch":
            return self.must(identity, "PATCH", path + line.part, body)
        return self.must(identity, "PUT", path + line.part, merged(self.get(path), body))

    def target(self, line, collection):
        """Returns the name that a line restricts its right to, or else that of any object that it can write."""
        return line.name or (f"mine-{next(NUMBERS)}" if line.verb == "create" else self.get(collection)["items"][0]["metadata"]["name"])
