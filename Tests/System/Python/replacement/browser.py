"""A headless Chromium, driven through W3C WebDriver. It connects only to loopback."""

import base64
import re
from pathlib import Path
from typing import Any

from harness import PORTS, PROGRAMS, Case, Process, until
from http_client import request


def start_console(case: Case, kubeconfig: Path | None, *flags: str) -> tuple[Process, str]:
    """Starts `keelsonctl kube ui`, and returns it with its URL."""
    source = [f"--kubeconfig={kubeconfig}"] if kubeconfig else []
    process = case.start(PROGRAMS / "keelsonctl", "kube", "ui", "--port=0", *source, *flags)
    process.wait_until(lambda: "Ctrl-C" in process.log.read_text())
    return process, re.findall(r"http://\S+", process.log.read_text())[0]


class Browser:
    def __init__(self, case: Case) -> None:
        self.port, self.session = next(PORTS), ""
        driver = case.start("/usr/bin/chromedriver", f"--port={self.port}")
        driver.wait_until(lambda: "successfully" in driver.log.read_text())
        arguments = [
            "--headless=new",
            "--no-sandbox",
            "--disable-gpu",
            "--disable-dev-shm-usage",
            "--disable-background-networking",
            "--disable-component-update",
            "--no-first-run",
            "--no-proxy-server",
            "--hide-scrollbars",
            "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
        ]
        self.session = "/" + self.call("", capabilities={"alwaysMatch": {"goog:chromeOptions": {"args": arguments}}})["sessionId"]
        case.addCleanup(self.call, "", "DELETE")

    def call(self, path: str, method: str = "POST", **body: object) -> Any:
        response = request(f"http://127.0.0.1:{self.port}", method, f"/session{self.session}{path}", body if method == "POST" else None)
        assert response.status == 200, response.content
        return response.content["value"]

    def open(self, url: str) -> None:
        self.call("/url", url=url)

    def run(self, script: str, *arguments: object) -> Any:
        return self.call("/execute/sync", script=script, args=arguments)

    def go(self, fragment: str) -> None:
        """Returns when the former view has gone."""
        self.run("location.hash = arguments[0]; return new Promise(done => addEventListener('hashchange', () => done()))", fragment)

    def wait_for(self, *texts: str) -> str:
        """Returns the page's text, once it has these parts and has finished loading."""

        def complete() -> str | None:
            text = str(self.run("return document.querySelector('[aria-busy]') ? '' : document.body.innerText"))
            return text if all(part in text for part in texts) else None

        try:
            return until(complete, str(texts))
        except AssertionError as error:
            raise AssertionError(self.run("return document.body.innerText")) from error

    def click(self, selector: str, text: str) -> None:
        script = (
            "const found = [...document.querySelectorAll(arguments[0])].find(node => node.textContent.includes(arguments[1]));"
            "found?.click(); return Boolean(found)"
        )
        until(lambda: self.run(script, selector, text), text)

    def type(self, keys: str) -> None:
        strokes = [{"type": kind, "value": key} for key in keys for kind in ("keyDown", "keyUp")]
        self.call("/actions", actions=[{"type": "key", "id": "keyboard", "actions": strokes}])

    def show(self, width: int, theme: str) -> None:
        size = {"width": width, "height": 800, "deviceScaleFactor": 1, "mobile": False}
        self.call("/goog/cdp/execute", cmd="Emulation.setDeviceMetricsOverride", params=size)
        self.call(
            "/goog/cdp/execute", cmd="Emulation.setEmulatedMedia", params={"features": [{"name": "prefers-color-scheme", "value": theme}]}
        )

    def save(self, path: Path) -> None:
        path.write_bytes(base64.b64decode(self.call("/screenshot", "GET")))

    def errors(self) -> list[str]:
        """Returns uncaught exceptions and violations of the Content-Security-Policy."""
        return [
            entry["message"]
            for entry in self.call("/se/log", type="browser")
            if entry["level"] == "SEVERE" and entry["source"] != "network"
        ]
