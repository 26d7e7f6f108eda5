// Runs memberlist nodes on loopback, controlled by newline-delimited JSON on stdin and stdout.
package main

import (
	"bufio"
	"encoding/json"
	"flag"
	"fmt"
	"os"
)

// command is a request of the control protocol; see ../protocol.ts.
type command struct {
	Do string `json:"do"`
	plan
	Host  string   `json:"host"`
	Rate  float64  `json:"rate"`
	Name  string   `json:"name"`
	Seeds []string `json:"seeds"`
	// base64 in JSON.
	Packet []byte   `json:"packet"`
	Known  [][]byte `json:"known"`
	Times  int      `json:"times"`
}

func main() {
	flag.Parse()
	nodes := newCluster(plan{})
	var handler *handler
	var growing growth
	answers := json.NewEncoder(os.Stdout)
	lines := bufio.NewScanner(os.Stdin)
	lines.Buffer(nil, 1<<20)
	// Exit when stdin closes, so that this process does not outlive its parent.
	for lines.Scan() {
		var asked command
		if err := json.Unmarshal(lines.Bytes(), &asked); err != nil {
			fail(err)
		}
		var answer any = struct{}{}
		switch asked.Do {
		case "start":
			nodes = newCluster(asked.plan)
			answer = nodes.start()
		case "member":
			nodes = newCluster(plan{Streams: true})
			nodes.startMember(asked.Name, asked.Seeds)
			answer = nodes.seed()
		case "seed":
			answer = nodes.seed()
		case "views":
			answer = nodes.views()
		case "traffic":
			answer = nodes.traffic()
		case "loss":
			nodes.wire.setLoss(asked.Rate)
			nodes.watch.resetFalsePositives()
		case "kill":
			answer = nodes.kill(asked.Host)
		case "stop":
			answer = nodes.stop(asked.Host)
		case "leave":
			answer = nodes.leave()
		case "tag":
			answer = nodes.tag()
		case "return":
			answer = nodes.comeBack()
		case "grow":
			growing.grow(asked.plan, asked.Seeds)
		case "census":
			answer = growing.census()
		case "known":
			handler = newHandler(asked.Known)
		case "handle":
			answer = handler.handle(asked.Packet, asked.Times)
		default:
			fail(fmt.Errorf("unknown command: %q", asked.Do))
		}
		if err := answers.Encode(answer); err != nil {
			fail(err)
		}
	}
}

func fail(err error) {
	fmt.Fprintln(os.Stderr, "error:", err)
	os.Exit(1)
}
