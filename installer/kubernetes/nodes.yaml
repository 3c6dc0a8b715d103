# Machines without volumes. See docs/operating/kubernetes.md.
# The edge pods use this service account. Only `provisioner = "kubernetes:foreshard-node"` needs
# its role.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: foreshard-edge
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: foreshard-scale
rules:
  - apiGroups: [apps]
    resources: [statefulsets/scale]
    resourceNames: [foreshard-node]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: foreshard-scale
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: foreshard-scale
subjects:
  - kind: ServiceAccount
    name: foreshard-edge
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: foreshard-node
spec:
  # No `replicas`, so that applying this file again keeps the current scale.
  serviceName: foreshard-node
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: foreshard-node}
  template:
    metadata:
      labels: {app: foreshard-node}
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 130  # longer than --drain-timeout
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: node
          image: registry.example/foreshard
          command:
            - foreshard
            - serve
            - --data=/data/node
            - --join=/join/token
            - --host=$(HOST)
            - --drain-timeout=120
            - --metrics=0.0.0.0:9464
          ports:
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
          envFrom:
            - secretRef: {name: foreshard-env, optional: true}
          env:
            - name: HOST
              valueFrom:
                fieldRef: {fieldPath: spec.nodeName}
          resources:
            requests: {cpu: "1", memory: 1Gi}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: join, mountPath: /join, readOnly: true}
            - {name: job, mountPath: /job, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: data
          emptyDir: {}
        - name: job
          secret: {secretName: foreshard-job, optional: true}
        - name: join
          secret: {secretName: foreshard-join}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: foreshard-node
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: foreshard-node}
