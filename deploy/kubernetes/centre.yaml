# Two centre servers on an external database. These manifests have NOT been run on a cluster.
# docs/start/install.md says how to create the secret, and what to change.
apiVersion: v1
kind: Service
metadata:
  name: meridian # the console, the staff API and the metrics, only inside the cluster
spec:
  type: ClusterIP
  selector:
    app: meridian-centre
  ports:
    - {name: api, port: 8080}
---
apiVersion: v1
kind: Service
metadata:
  name: meridian-nodes # for the regions' nodes, which need a certificate or an invitation
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local # keeps the nodes' addresses, which limits and the audit log use
  selector:
    app: meridian-centre
  ports:
    - {name: link, port: 7000}
    - {name: enrolment, port: 7010}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: meridian-centre
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: meridian-centre
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: meridian-centre
spec:
  serviceName: meridian
  replicas: 2
  selector:
    matchLabels:
      app: meridian-centre
  template:
    metadata:
      labels:
        app: meridian-centre
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch # otherwise each start would make the regions' keys readable by the group
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: meridian-centre
      containers:
        - name: centre
          image: meridian
          args: [central]
          env:
            - {name: MERIDIAN_CENTRAL_ENROLMENT_HOST, value: centre.example.net}
            - {name: MERIDIAN_CENTRAL_DEFAULT_CURRENCY, value: EUR}
            - {name: MERIDIAN_CENTRAL_DEFAULT_ZONE, value: UTC}
            - {name: MERIDIAN_CENTRAL_CLUSTER, value: meridian}
            - {name: MERIDIAN_CENTRAL_STORE_URL_FILE, value: /keys/store.url}
            - {name: MERIDIAN_CENTRAL_HTTP, value: "0.0.0.0:8080"}
            - {name: MERIDIAN_CENTRAL_HTTP_CERT_FILE, value: /keys/centre.crt}
            - {name: MERIDIAN_CENTRAL_HTTP_KEY_FILE, value: /keys/centre.key}
            - {name: MERIDIAN_CENTRAL_LINK, value: "0.0.0.0:7000"}
            - {name: MERIDIAN_CENTRAL_IDENTITY_CERT, value: /keys/centre.crt}
            - {name: MERIDIAN_CENTRAL_IDENTITY_KEY, value: /keys/centre.key}
            - {name: MERIDIAN_CENTRAL_IDENTITY_CA, value: /keys/ca.crt}
            - {name: MERIDIAN_CENTRAL_ENROLMENT_LISTEN, value: "0.0.0.0:7010"}
            - {name: MERIDIAN_CENTRAL_ENROLMENT_CA_DIR, value: /keys}
            - {name: MERIDIAN_CENTRAL_ENROLMENT_REGION_KEY_DIR, value: /var/lib/meridian/regions}
            - {name: MERIDIAN_CENTRAL_BOOTSTRAP_TOKEN_FILE, value: /keys/admin.token}
            - {name: MERIDIAN_CENTRAL_AUDIT_KEY_FILE, value: /keys/audit.key}
            - {name: MERIDIAN_CENTRAL_AUDIT_CHECKPOINT_FILE, value: /var/lib/meridian/audit.checkpoint}
            - {name: MERIDIAN_CENTRAL_DATA_KEY_FILE, value: /keys/data.key}
            - {name: MERIDIAN_CENTRAL_ERASURE_FILE, value: /var/lib/meridian/erasures.jsonl}
            - {name: MERIDIAN_CENTRAL_LOG_FORMAT, value: json}
          startupProbe: # the first server of a new release migrates the database before it listens
            httpGet: {path: /healthz, port: 8080, scheme: HTTPS}
            periodSeconds: 5
            failureThreshold: 720
          livenessProbe:
            httpGet: {path: /healthz, port: 8080, scheme: HTTPS}
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /readyz, port: 8080, scheme: HTTPS}
            timeoutSeconds: 5
          resources:
            requests: {cpu: "1", memory: 1Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: keys, mountPath: /keys, readOnly: true}
            - {name: state, mountPath: /var/lib/meridian}
            - {name: scratch, mountPath: /tmp}
      volumes:
        - name: keys
          secret: {secretName: meridian-keys, defaultMode: 0440}
        - name: scratch
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: state
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi}
