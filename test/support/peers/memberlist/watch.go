// Tracks membership changes through memberlist's events, and suspicions through its log.
package main

import (
	"bytes"
	"io"
	"log"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"
)

// change is an event that one node, the observer, reports about another, the subject.
type change int

const (
	joined    change = iota // it joined
	gone                    // it is dead or has left
	retagged                // its metadata changed
	suspected               // the observer's own probe of it failed
)

var silent = log.New(io.Discard, "", 0)

// watch tracks member counts, false positives, and the propagation of one change at a time.
type watch struct {
	mu          sync.Mutex
	known       map[string]int // member count of each observer, including itself
	suspicions  int
	deadViews   int
	deadMembers map[string]bool
	propagation *propagation
}

// propagation records when the first and the last observer reported a change.
type propagation struct {
	began       time.Time
	subject     string
	awaited     change
	observers   int
	seenBy      map[string]bool
	first, last time.Duration
	suspectedAt time.Duration
	// markedBy holds the observers that have the subject as suspect or dead.
	markedBy    map[string]bool
	allMarkedAt time.Duration
	answered    chan struct{}
}

func newWatch() *watch {
	return &watch{known: map[string]int{}, deadMembers: map[string]bool{}}
}

func (w *watch) resetFalsePositives() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.suspicions, w.deadViews, w.deadMembers = 0, 0, map[string]bool{}
}

// track starts timing the propagation of a change.
func (w *watch) track(subject string, awaited change, observers int) *propagation {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.propagation = &propagation{
		began:     time.Now(),
		subject:   subject,
		awaited:   awaited,
		observers: observers,
		seenBy:    map[string]bool{},
		markedBy:  map[string]bool{},
		answered:  make(chan struct{}),
	}
	return w.propagation
}

func (w *watch) record(observer, subject string, what change) {
	w.mu.Lock()
	defer w.mu.Unlock()
	q := w.propagation
	isAsked := q != nil && q.subject == subject && observer != subject
	switch what {
	case joined:
		w.known[observer]++
	case gone:
		w.known[observer]--
		if !isAsked {
			w.deadViews++
			w.deadMembers[subject] = true
		}
	case suspected:
		if !isAsked {
			w.suspicions++
		} else if q.suspectedAt == 0 {
			q.suspectedAt = time.Since(q.began)
		}
	}
	if isAsked && what == gone {
		q.takeSuspect(observer)
	}
	if isAsked && what == q.awaited {
		q.take(observer)
	}
}

func (q *propagation) take(observer string) {
	if q.seenBy[observer] {
		return
	}
	q.seenBy[observer] = true
	q.last = time.Since(q.began)
	if len(q.seenBy) == 1 {
		q.first = q.last
	}
	if len(q.seenBy) == q.observers {
		close(q.answered)
	}
}

func (q *propagation) takeSuspect(observer string) {
	q.markedBy[observer] = true
	if q.allMarkedAt == 0 && len(q.markedBy) == q.observers {
		q.allMarkedAt = time.Since(q.began)
	}
}

// wait reports whether all observers saw the change before the timeout.
func (q *propagation) wait(most time.Duration) bool {
	select {
	case <-q.answered:
		return true
	case <-time.After(most):
		return false
	}
}

// forget drops the member count of a node that is about to stop.
func (w *watch) forget(observer string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.known, observer)
}

// complete counts the nodes that know at least `size` members. They know more in a mixed cluster.
func (w *watch) complete(size int) (count int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, known := range w.known {
		if known >= size {
			count++
		}
	}
	return count
}

// observer is a node's memberlist.Delegate, EventDelegate and log writer.
type observer struct {
	watch *watch
	name  string
	mu    sync.Mutex
	meta  []byte
	// over is set when the node is about to stop, so that its further events are ignored.
	over atomic.Bool
}

func (o *observer) record(subject string, what change) {
	if !o.over.Load() {
		o.watch.record(o.name, subject, what)
	}
}

func (o *observer) NotifyJoin(n *memberlist.Node)   { o.record(n.Name, joined) }
func (o *observer) NotifyLeave(n *memberlist.Node)  { o.record(n.Name, gone) }
func (o *observer) NotifyUpdate(n *memberlist.Node) { o.record(n.Name, retagged) }

func (o *observer) retag(meta []byte) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.meta = meta
}

func (o *observer) NodeMeta(int) []byte {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.meta
}
func (o *observer) NotifyMsg([]byte)                {}
func (o *observer) GetBroadcasts(int, int) [][]byte { return nil }
func (o *observer) LocalState(bool) []byte          { return nil }
func (o *observer) MergeRemoteState([]byte, bool)   {}

var suspectLine = []byte("[INFO] memberlist: Suspect ")

func (o *observer) Write(line []byte) (int, error) {
	if bytes.HasPrefix(line, suspectLine) {
		name, _, _ := bytes.Cut(line[len(suspectLine):], []byte(" "))
		o.record(string(name), suspected)
	}
	return len(line), nil
}
