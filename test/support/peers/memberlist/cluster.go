// The nodes, and what may be done to them: start, kill, leave, new metadata, and back again.
package main

import (
	"fmt"
	"log"
	"math/rand"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"
)

const (
	metaBytes = 32
	// most is how long anything may take before it counts as never.
	most = 60 * time.Second
)

type node struct {
	name     string
	port     int
	observer *observer
	list     *memberlist.Memberlist
}

// plan is what the command `start` asks for; ../protocol.ts says what each part means.
type plan struct {
	Nodes    int     `json:"nodes"`
	GapMs    float64 `json:"gapMs"`
	Streams  bool    `json:"streams"`
	Seed     string  `json:"seed"`
	PeriodMs float64 `json:"periodMs"`
	// base64 in JSON.
	Key []byte `json:"key"`
}

type cluster struct {
	plan
	wire  *wire
	watch *watch
	nodes []*node // those that run
	// away is the node that was killed or has left.
	away *node
}

// took answers in milliseconds; Ms is nil for never, and then Views says how many had come so far.
type took struct {
	Ms        *float64 `json:"ms"`
	FirstMs   float64  `json:"firstMs"`
	SuspectMs float64  `json:"suspectMs"`
	Views     int      `json:"views"`
}

func newCluster(asked plan) *cluster {
	if asked.PeriodMs == 0 {
		asked.PeriodMs = 200
	}
	return &cluster{plan: asked, wire: &wire{}, watch: newWatch()}
}

func metaOf(name string, version int) []byte {
	return []byte(fmt.Sprintf("%-*s", metaBytes, fmt.Sprintf("%s.%d", name, version)))
}

func (c *cluster) run(n *node) {
	transport, err := newWired(c.wire, n.port)
	check(err)
	n.port = transport.GetAutoBindPort()
	n.observer = &observer{watch: c.watch, name: n.name, meta: metaOf(n.name, 0)}
	config := memberlist.DefaultLANConfig()
	config.Name = n.name
	config.Transport = transport
	config.ProbeInterval = inTime(c.PeriodMs)
	config.ProbeTimeout = config.ProbeInterval / 2
	config.SecretKey = c.Key
	// Here it would only cost time: memberlist compresses each packet, and rarely makes one smaller.
	config.EnableCompression = false
	config.DisableTcpPings = !c.Streams
	config.Delegate, config.Events = n.observer, n.observer
	config.Logger = log.New(n.observer, "", 0)
	n.list, err = memberlist.Create(config)
	check(err)
}

// start brings the first node up and then all others, which join it: at once, or one after the other with a gap.
func (c *cluster) start() took {
	for i := 0; i < c.Nodes; i++ {
		c.nodes = append(c.nodes, &node{name: fmt.Sprintf("node-%03d", i)})
	}
	first := c.nodes[0]
	c.run(first)
	if c.Seed != "" {
		first.join(c.Seed)
	}
	began := time.Now()
	var joins sync.WaitGroup
	for _, each := range c.nodes[1:] {
		joins.Add(1)
		go func(n *node) {
			defer joins.Done()
			c.add(n)
		}(each)
		time.Sleep(inTime(c.GapMs))
	}
	joins.Wait()
	return c.untilComplete(began)
}

// add starts a node that joins the first one.
func (c *cluster) add(n *node) {
	c.run(n)
	n.join(fmt.Sprintf("127.0.0.1:%d", c.nodes[0].port))
}

// join tries until the seed answers: under a burst it refuses some.
func (n *node) join(seed string) {
	for began := time.Now(); time.Since(began) < most; {
		if _, err := n.list.Join([]string{seed}); err == nil {
			return
		}
	}
}

func (c *cluster) untilComplete(began time.Time) took {
	for time.Since(began) < most {
		if views := c.watch.complete(len(c.nodes)); views == len(c.nodes) {
			ms := msSince(began)
			return took{Ms: &ms, Views: views}
		}
		time.Sleep(time.Millisecond)
	}
	return took{Views: c.watch.complete(len(c.nodes))}
}

// views is the metadata of the members that each node holds alive or suspect, by their names.
func (c *cluster) views() map[string]map[string][]byte {
	views := map[string]map[string][]byte{}
	for _, n := range c.nodes {
		views[n.name] = map[string][]byte{}
		for _, member := range n.list.Members() {
			views[n.name][member.Name] = member.Meta
		}
	}
	return views
}

type traffic struct {
	Packets     int64 `json:"packets"`
	Bytes       int64 `json:"bytes"`
	Suspicions  int   `json:"suspicions"`
	DeadViews   int   `json:"deadViews"`
	DeadMembers int   `json:"deadMembers"`
}

func (c *cluster) traffic() traffic {
	w := c.watch
	w.mu.Lock()
	defer w.mu.Unlock()
	return traffic{c.wire.packets.Load(), c.wire.bytes.Load(), w.suspicions, w.deadViews, len(w.deadMembers)}
}

// drawn is the place of any node but the first one, which the others come back through.
func (c *cluster) drawn() int { return 1 + rand.Intn(len(c.nodes)-1) }

// observe asks others about a node, does something to it, and waits for what they say.
func (c *cluster) observe(n *node, awaited change, observers int, do func()) took {
	q := c.watch.ask(n.name, awaited, observers)
	done := make(chan struct{})
	go func() { do(); close(done) }()
	isAnswered := q.wait(most)
	<-done
	c.watch.mu.Lock()
	defer c.watch.mu.Unlock()
	c.watch.question = nil
	answer := took{FirstMs: inMs(q.first), SuspectMs: inMs(q.suspectedAt), Views: len(q.said)}
	if isAnswered {
		last := inMs(q.last)
		answer.Ms = &last
	}
	return answer
}

// kill closes the sockets and says nothing.
func (c *cluster) kill() took {
	c.takeOut()
	return c.observe(c.away, gone, len(c.nodes), func() { check(c.away.list.Shutdown()) })
}

func (c *cluster) leave() took {
	c.takeOut()
	defer func() { check(c.away.list.Shutdown()) }()
	return c.observe(c.away, gone, len(c.nodes), func() { check(c.away.list.Leave(most)) })
}

// takeOut takes a node out of those that count.
func (c *cluster) takeOut() {
	i := c.drawn()
	c.away = c.nodes[i]
	c.nodes = append(c.nodes[:i], c.nodes[i+1:]...)
	c.away.observer.over.Store(true)
	c.watch.forget(c.away.name)
}

func (c *cluster) tag() took {
	n := c.nodes[c.drawn()]
	n.observer.retag(metaOf(n.name, 1+rand.Intn(1e6)))
	return c.observe(n, retagged, len(c.nodes)-1, func() { check(n.list.UpdateNode(most)) })
}

// comeBack starts the node that is away under its name and port.
func (c *cluster) comeBack() took {
	began := time.Now()
	c.add(c.away)
	c.nodes = append(c.nodes, c.away)
	return c.untilComplete(began)
}

func check(err error) {
	if err != nil {
		fail(err)
	}
}

func inTime(ms float64) time.Duration { return time.Duration(ms * float64(time.Millisecond)) }
func inMs(d time.Duration) float64    { return float64(d) / float64(time.Millisecond) }
func msSince(began time.Time) float64 { return inMs(time.Since(began)) }
