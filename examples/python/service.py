r"""An HTTP service that uses its agent to follow membership and to forward each request to the owner of its key.

Usage: python3 service.py HOST:PORT AGENT_URL. See docs/operating.md#other-languages.

To try it, start three instances with their agents:

    for i in 1 2 3; do
      longbow-mesh agent --node-id api-$i --gossip-bind-addr 127.0.0.1 --gossip-port 794$i --join 127.0.0.1:7941 \
        --meta-addr 127.0.0.1:300$i --metrics-addr 127.0.0.1:909$i \
        --gossip-tags role=api,http=127.0.0.1:800$i --health-check-http http://127.0.0.1:800$i/healthz &
      python3 examples/python/service.py 127.0.0.1:800$i http://127.0.0.1:909$i &
    done

`curl 127.0.0.1:8001/keys/user:42` names the same instance through each of the three ports. If you kill that instance,
the next one answers, and the agents stop routing to it until it restarts.
"""

import json
import sys
import threading
import time
from http.client import HTTPException
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import unquote, urlencode
from urllib.request import ProxyHandler, Request, build_opener

ADDRESS, AGENT = sys.argv[1:]
FORWARDED = "X-Forwarded-By-Member"
STATES = ["alive", "suspect", "dead", "left"]
FAILURES = (OSError, HTTPException, json.JSONDecodeError)

# Requests within the cluster must not go through a proxy from the environment.
opener = build_opener(ProxyHandler({}))


def open_agent(path, timeout=2, **query):
    return opener.open(f"{AGENT}/api/v1/{path}?{urlencode(query)}", timeout=timeout)


def route(key):
    """Returns up to two service addresses in order of preference. Raises HTTPError until the agent is ready."""
    with open_agent("route", key=key, count=2, tag="role=api") as response:
        return [member["Tags"]["http"] for member in json.load(response)["routes"][0]["members"]]


def members():
    """Returns the state of each member by name."""
    with open_agent("members") as response:
        return {
            member["ID"]: STATES[member["Status"]] + (", weight 0" if member["Tags"].get("w") == "0" else "")
            for member in json.load(response)["members"]
        }


def follow_members():
    """Prints the members after each change. Reads the whole list, so events missed while reconnecting do no harm."""
    known = None
    while True:
        try:
            with open_agent("actions/MeshEvents", timeout=12, body='{"follow":true}') as pages:
                for _ in pages:
                    if (current := members()) != known:
                        known = current
                        print(json.dumps(current), flush=True)
        except FAILURES as error:
            print(f"cannot follow the agent: {error}", file=sys.stderr)
        time.sleep(1)


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        status, body = self.respond()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(body).encode() + b"\n")

    def respond(self):
        if self.path == "/healthz":
            return 200, {}
        if not self.path.startswith("/keys/"):
            return 404, {"error": "use /keys/KEY"}
        key = unquote(self.path[len("/keys/"):])
        try:
            # Members can disagree for a moment, so a request is forwarded at most once.
            addresses = [ADDRESS] if FORWARDED in self.headers else route(key)
        except FAILURES as error:
            return 503, {"error": f"the agent cannot route: {error}"}
        for address in addresses:
            if address == ADDRESS:
                return 200, {"key": key, "by": ADDRESS}
            try:
                with opener.open(Request(f"http://{address}{self.path}", headers={FORWARDED: "1"}), timeout=2) as reply:
                    return 200, json.load(reply)
            except FAILURES as error:
                print(f"cannot forward to {address}: {error}", file=sys.stderr)
        return 503, {"error": "no member is available for this key"}

    def log_request(self, *_):
        """Health checks would fill the log."""


host, port = ADDRESS.rsplit(":", 1)
threading.Thread(target=follow_members, daemon=True).start()
ThreadingHTTPServer((host, int(port)), Handler).serve_forever()
