# Three machines that keep the control log. See docs/operating/kubernetes.md.
apiVersion: v1
kind: Service
metadata:
  name: foreshard-edge
spec:
  clusterIP: None
  publishNotReadyAddresses: true  # the machines need each other to elect a leader
  selector: {app: foreshard-edge}
  ports:
    - {name: machines, port: 7400}
    - {name: clients, port: 7401}
    - {name: metrics, port: 9464}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: foreshard-edge
spec:
  replicas: 3
  serviceName: foreshard-edge
  podManagementPolicy: Parallel  # after an outage, no pod is ready until a majority runs
  minReadySeconds: 10
  selector:
    matchLabels: {app: foreshard-edge}
  template:
    metadata:
      labels: {app: foreshard-edge}
    spec:
      serviceAccountName: foreshard-edge  # in nodes.yaml
      terminationGracePeriodSeconds: 130  # longer than --drain-timeout
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: foreshard-edge}
      initContainers:
        - name: enroll
          image: registry.example/foreshard
          command:
            - foreshard-enroll
            - /data/edge
            - $(POD)
            - $(POD).foreshard-edge:7400
            - /join/token
            # The options of `foreshard cluster init`:
            - --config=/job/job.toml
            - --partitions=12
          envFrom:
            - secretRef: {name: foreshard-env, optional: true}
          env:
            - name: POD
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts: &mounts
            - {name: data, mountPath: /data}
            - {name: job, mountPath: /job, readOnly: true}
            - {name: join, mountPath: /join, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      containers:
        - name: edge
          image: registry.example/foreshard
          command:
            - foreshard
            - serve
            - --data=/data/edge
            - --listen=tcp://0.0.0.0:7401
            - --metrics=0.0.0.0:9464
            - --drain-timeout=120
          envFrom:
            - secretRef: {name: foreshard-env, optional: true}
          ports:
            - {name: machines, containerPort: 7400}
            - {name: clients, containerPort: 7401}
            - {name: metrics, containerPort: 9464}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          livenessProbe:
            httpGet: {path: /healthz, port: metrics}
            timeoutSeconds: 5
            failureThreshold: 12
          readinessProbe:
            httpGet: {path: /readyz, port: metrics}
            timeoutSeconds: 5
          resources:
            requests: {cpu: "2", memory: 4Gi}
          volumeMounts: *mounts
      volumes:
        - name: job
          secret: {secretName: foreshard-job}
        - name: join
          secret: {secretName: foreshard-edge-join, optional: true}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 50Gi}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: foreshard-edge
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: foreshard-edge}
