apiVersion: 1
datasources:
  - name: Sealift Prometheus
    uid: sealift-prometheus
    type: prometheus
    access: proxy
    url: ${SEALIFT_PROMETHEUS_URL}
    isDefault: true
    editable: false
