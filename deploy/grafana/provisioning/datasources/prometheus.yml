apiVersion: 1
datasources:
  - name: Sealift Prometheus
    uid: sealift-prometheus
    type: prometheus
    access: proxy
    url: ${SEALIFT_PROMETHEUS_URL}
    basicAuth: true
    basicAuthUser: admin
    secureJsonData:
      basicAuthPassword: ${SEALIFT_PROMETHEUS_PASSWORD}
    isDefault: true
    editable: false
