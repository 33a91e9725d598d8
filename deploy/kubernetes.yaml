# The key-value service as a StatefulSet. docs/kubernetes.md says how to make its image and its
# secret, and how to found it, grow it, shrink it and replace a volume.
apiVersion: v1
kind: Service
metadata:
  name: quorate-peers
spec:
  clusterIP: None
  # Replicas must find each other before any of them can be ready.
  publishNotReadyAddresses: true
  selector: { app: quorate }
  ports:
    - { name: peers, port: 9101 }
    - { name: clients, port: 8101 }
---
# For clients: https://quorate:8101 leads to a replica that is ready.
apiVersion: v1
kind: Service
metadata:
  name: quorate
spec:
  selector: { app: quorate }
  ports:
    - { name: clients, port: 8101 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: quorate
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: quorate }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quorate
spec:
  serviceName: quorate-peers
  replicas: 3
  # One replica alone never becomes ready, so Kubernetes must not wait for that.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: quorate }
  template:
    metadata:
      labels: { app: quorate }
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      # The pod of a drained node waits for a free one, so that no node gets a majority.
      topologySpreadConstraints:
        - maxSkew: 1
          # Without this, Kubernetes would put two of three pods on one node if only two are left.
          minDomains: 3
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: { app: quorate }
      containers:
        - name: quorate
          image: registry.example/quorate:0.11.0
          args:
            - serve
            - --id=$(POD)
            - --cluster=quorate
            - --data-dir=/data/quorate
            - --peer-listen=0.0.0.0:9101
            - --client-listen=0.0.0.0:8101
            - --peer-ca=/secret/ca.pem
            - --peer-cert=/secret/$(POD).pem
            - --peer-key=/secret/$(POD).key
            - --client-cert=/secret/$(POD).pem
            - --client-key=/secret/$(POD).key
            - --tokens=/secret/tokens.json
          env:
            - name: POD
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            # The first three replicas, however many there are. Any other waits until you add it.
            - name: QUORATE_MEMBERS
              value: >-
                quorate-0=quorate-0.quorate-peers:9101@https://quorate-0.quorate-peers:8101,
                quorate-1=quorate-1.quorate-peers:9101@https://quorate-1.quorate-peers:8101,
                quorate-2=quorate-2.quorate-peers:9101@https://quorate-2.quorate-peers:8101
            # A replica with an empty volume waits. docs/kubernetes.md founds the cluster.
            - { name: QUORATE_JOIN, value: "true" }
            # It fits the memory below. Change both together.
            - { name: QUORATE_MAX_DATA_BYTES, value: "180000000" }
            # For commands that you run inside a pod.
            - { name: QUORATE_CA, value: /secret/ca.pem }
            - name: QUORATE_ENDPOINTS
              value: "https://quorate-0.quorate-peers:8101,https://quorate-1.quorate-peers:8101,\
                https://quorate-2.quorate-peers:8101"
          ports:
            - { name: peers, containerPort: 9101 }
            - { name: clients, containerPort: 8101 }
          # Not /health: that fails while a replica waits for you, and a restart would not help.
          startupProbe:
            httpGet: { path: /version, port: clients, scheme: HTTPS }
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: { path: /version, port: clients, scheme: HTTPS }
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /ready, port: clients, scheme: HTTPS }
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            # All keys and values are in memory: see "Size the memory" in docs/operating.md.
            requests: { cpu: 250m, memory: 2Gi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: secret, mountPath: /secret, readOnly: true }
      volumes:
        - name: secret
          # 288 is 0440 in octal.
          secret: { secretName: quorate, defaultMode: 288 }
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
