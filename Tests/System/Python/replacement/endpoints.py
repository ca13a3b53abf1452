"""The endpoints of the Service `kubernetes`. It changes addresses and routes, so run it with `unshare --net`."""

import unittest

from harness import Case, Client, Member, must_run, start_cluster, until

ADDRESSES = ["192.0.2.10", "192.0.2.11", "192.0.2.12"]


def wait_for(client: Client, addresses: list[str]) -> None:
    def are_listed() -> bool:
        subsets = client.call("GET", "/api/v1/namespaces/default/endpoints/kubernetes")[1].get("subsets", [])
        piece = client.call("GET", "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes")[1]
        return (
            [address["ip"] for subset in subsets for address in subset["addresses"]] == addresses
            and [endpoint["addresses"][0] for endpoint in piece.get("endpoints", [])] == addresses
            and piece["ports"][0]["port"] == client.port)

    until(are_listed, f"the endpoints {addresses}")


class Endpoints(Case):
    @classmethod
    def setUpClass(cls) -> None:
        assert "UP" not in must_run("ip", "link"), "this is not a new network namespace"
        must_run("ip", "link", "set", "lo", "up")
        for address in ADDRESSES:
            must_run("ip", "address", "add", address, "dev", "lo")
        must_run("ip", "route", "add", "default", "dev", "lo", "src", ADDRESSES[1])

    def test_wildcard_address(self) -> None:
        member = Member(self, host="0.0.0.0").start()
        verifying = Client(member.port, member.token, ca=member.data / "kube/ca.crt")
        verifying.host = ADDRESSES[1]
        wait_for(verifying, [ADDRESSES[1]])
        keys = verifying.get("/.well-known/openid-configuration")["jwks_uri"]
        self.assertEqual(keys, f"https://{ADDRESSES[1]}:{member.port}/openid/v1/jwks")
        member.restart(f"--advertise-address={ADDRESSES[2]}")
        verifying.host = ADDRESSES[2]
        wait_for(verifying, [ADDRESSES[2]])

    def start_cluster(self, *flags: str) -> list[Member]:
        members = [Member(self, *flags, name=f"m{index}", port=6443, host=address) for index, address in enumerate(ADDRESSES)]
        for member, address in zip(start_cluster(members), ADDRESSES, strict=True):
            member.host = address
        wait_for(members[0], ADDRESSES)
        return members

    def test_leader_leaves_during_its_shutdown_delay(self) -> None:
        members = self.start_cluster("--shutdown-delay-duration=1h")
        leader = until(lambda: next((each for each in members if "etcd_server_is_leader 1" in each.get("/metrics")), None), "a leader")
        leader.process.child.terminate()
        wait_for(leader, [address for address in ADDRESSES if address != leader.host])

    def test_members_come_and_go(self) -> None:
        members = self.start_cluster()
        members[1].process.kill()
        wait_for(members[0], ADDRESSES[::2])
        members[1].start()
        wait_for(members[0], ADDRESSES)
        members[2].process.stop()
        wait_for(members[0], ADDRESSES[:2])


if __name__ == "__main__":
    unittest.main()
