// Tracks when each node marks a member as suspect, which memberlist exposes only as a metric.
package main

import (
	"slices"

	"github.com/hashicorp/go-metrics"
)

var suspectCounter = []string{"memberlist", "msg", "suspect"}

type suspectSink struct {
	metrics.BlackholeSink
	watch *watch
}

func trackSuspects(w *watch) {
	_, err := metrics.NewGlobal(&metrics.Config{FilterDefault: true}, &suspectSink{watch: w})
	check(err)
}

func labelsOf(observer string) []metrics.Label {
	return []metrics.Label{{Name: "observer", Value: observer}}
}

// The counter does not name the suspect, so a false suspicion during a failure counts in memberlist's favour.
func (s *suspectSink) IncrCounterWithLabels(key []string, _ float32, labels []metrics.Label) {
	if !slices.Equal(key, suspectCounter) {
		return
	}
	s.watch.mu.Lock()
	defer s.watch.mu.Unlock()
	if q, observer := s.watch.propagation, labels[0].Value; q != nil && observer != q.subject {
		q.takeSuspect(observer)
	}
}
