# Prometheus for agents outside Kubernetes, with the alerts beside this file.
rule_files:
  - rules.yml
scrape_configs:
  # The alerts compare the members of one job, so give each mesh its own.
  - job_name: longbow-mesh
    # What Grafana assumes for its rates. With the default of 1m, they would be empty.
    scrape_interval: 15s
    static_configs:
      - targets:
          - 10.0.0.2:9090
          - 10.0.0.3:9090
          - 10.0.0.4:9090
