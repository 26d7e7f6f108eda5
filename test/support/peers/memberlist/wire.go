// Wraps memberlist's transport to count packets and optionally drop them.
package main

import (
	"math"
	"math/rand"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"
)

// wire is shared by all nodes. Dropped packets count as sent.
type wire struct {
	packets, bytes atomic.Int64
	loss           atomic.Uint64 // bits of a float64
}

func (w *wire) setLoss(rate float64) { w.loss.Store(math.Float64bits(rate)) }

// send counts a packet and returns false if it should be dropped.
func (w *wire) send(packet []byte) bool {
	w.packets.Add(1)
	w.bytes.Add(int64(len(packet)))
	loss := math.Float64frombits(w.loss.Load())
	return loss == 0 || rand.Float64() >= loss
}

// wired is a real transport whose outgoing packets go through wire.send.
type wired struct {
	*memberlist.NetTransport
	wire *wire
	// keepsOpen makes Shutdown leave the sockets open, so that nothing is answered or refused.
	keepsOpen atomic.Bool
}

// newWired binds UDP and TCP to the same port; 0 selects one that is free for both.
func newWired(w *wire, host string, port int) (*wired, error) {
	for attempt := 1; ; attempt++ {
		transport, err := memberlist.NewNetTransport(&memberlist.NetTransportConfig{
			BindAddrs: []string{host},
			BindPort:  port,
			Logger:    silent,
		})
		if err == nil {
			return &wired{NetTransport: transport, wire: w}, nil
		}
		// The kernel picked a free TCP port, which may be in use for UDP.
		if port != 0 || attempt == 10 {
			return nil, err
		}
	}
}

func (t *wired) WriteTo(packet []byte, to string) (time.Time, error) {
	return t.WriteToAddress(packet, memberlist.Address{Addr: to})
}

func (t *wired) WriteToAddress(packet []byte, to memberlist.Address) (time.Time, error) {
	if t.keepsOpen.Load() || !t.wire.send(packet) {
		return time.Now(), nil
	}
	return t.NetTransport.WriteToAddress(packet, to)
}

func (t *wired) Shutdown() error {
	if t.keepsOpen.Load() {
		return nil
	}
	return t.NetTransport.Shutdown()
}

// release closes sockets that were kept open. Their listeners end only after what they have received is taken.
func (t *wired) release() {
	closed := make(chan error)
	go func() { closed <- t.NetTransport.Shutdown() }()
	for {
		select {
		case <-t.PacketCh():
		case connection := <-t.StreamCh():
			check(connection.Close())
		case err := <-closed:
			check(err)
			return
		}
	}
}

var _ memberlist.NodeAwareTransport = (*wired)(nil)
