// Entry point `longbow-mesh/metrics`: Prometheus and OpenTelemetry metrics.

export { type Meter, metricsText, type Registry, registerMetrics } from '../serve/metrics/mesh-metrics.ts';
