//! Names each field of a manifest that the design lacks.
//!
//! [`SHAPES`] lists the fields that are read, or known to have no effect on traffic. Every other one gets a remark, so
//! a field that a later version of an API adds is never dropped in silence.

use std::collections::BTreeMap;

use super::objects::{Object, at};
use super::routes::ROUTES;
use super::{Cluster, UNMODELLED};
use crate::kind::Kind;
use crate::names::{is_one_of, one_line};
use crate::units::{count, duration, is_zero, percentage};
use crate::value::Value;

/// The most objects that are named for one field.
const MAX_NAMED: usize = 3;

/// The known fields of the `spec` of some kinds, and of the shapes below it, whose names are in lower case.
///
/// `key` covers all that is below it. `key:shape` has that shape, or is a list of such values; `time`, `count` and
/// `percent` must be readable. `key=a|b` is known only with these values. `+shape` adds the fields of another.
const SHAPES: &[(&str, &str)] = &[
    // Istio
    ("VirtualService", "hosts gateways exportTo http:istio-rule tcp:istio-rule tls:istio-rule"),
    (
        "istio-rule",
        "name match route:istio-target timeout:time retries:istio-retries rewrite headers corsPolicy",
    ),
    ("istio-target", "destination:istio-destination weight:count headers"),
    ("istio-destination", "host subset port"),
    (
        "istio-retries",
        "attempts:count perTryTimeout:time retryOn backoff:time retryIgnorePreviousHosts=true",
    ),
    (
        "DestinationRule",
        "host exportTo workloadSelector:selector trafficPolicy:policy subsets:subset",
    ),
    ("selector", "matchLabels"),
    ("subset", "name labels trafficPolicy:policy"),
    ("policy", "+sections portLevelSettings:port-policy retryBudget:budget proxyProtocol"),
    ("port-policy", "+sections port"),
    ("sections", "loadBalancer:balancer connectionPool:pool outlierDetection:outliers tls"),
    ("budget", "percent:percent"),
    (
        "balancer",
        "simple=UNSPECIFIED|ROUND_ROBIN|RANDOM|LEAST_REQUEST|LEAST_CONN consistentHash localityLbSetting:locality \
         warmup:warmup warmupDurationSecs:time",
    ),
    ("locality", "enabled"),
    ("warmup", "duration:time"),
    ("pool", "tcp:tcp-pool http:http-pool"),
    ("tcp-pool", "maxConnections:count tcpKeepalive"),
    (
        "http-pool",
        "http1MaxPendingRequests:count http2MaxRequests:count maxConcurrentStreams:count h2UpgradePolicy idleTimeout",
    ),
    (
        "outliers",
        "consecutive5xxErrors:count consecutiveGatewayErrors:count consecutiveErrors:count baseEjectionTime:time \
         maxEjectionPercent:count minHealthPercent:count splitExternalLocalOriginErrors=false",
    ),
    ("ServiceEntry", "hosts addresses ports location resolution exportTo subjectAltNames"),
    ("PeerAuthentication", "selector mtls:mtls"),
    ("mtls", "mode=UNSET|DISABLE|PERMISSIVE"),
    // Istio's Gateway has the first two fields.
    ("Gateway", "selector servers gatewayClassName listeners:listener addresses"),
    // The Gateway API
    ("listener", "name hostname port protocol tls allowedRoutes"),
    ("HTTPRoute GRPCRoute TCPRoute TLSRoute", "parentRefs hostnames rules:rule"),
    (
        "rule",
        "name matches backendRefs:backend filters:rule-filter timeouts:timeouts retry:retry sessionPersistence:session",
    ),
    ("backend", "name namespace port weight:count group kind=Service filters:filter"),
    ("filter", "type requestHeaderModifier responseHeaderModifier urlRewrite cors"),
    ("rule-filter", "+filter externalAuth:authorization"),
    ("authorization", "protocol backendRef http grpc"),
    ("timeouts", "request:time backendRequest:time"),
    ("retry", "attempts:count backoff:time codes"),
    ("session", "sessionName type cookieConfig"),
    // Kubernetes and OpenShift
    (
        "Ingress",
        "ingressClassName tls rules:ingress-rule defaultBackend:ingress-backend backend:ingress-backend",
    ),
    ("ingress-rule", "host http:ingress-paths"),
    ("ingress-paths", "paths:ingress-path"),
    ("ingress-path", "path pathType backend:ingress-backend"),
    ("ingress-backend", "service serviceName servicePort"),
    ("Route", "host subdomain path port tls to alternateBackends wildcardPolicy"),
    (
        "Service",
        "selector ports type clusterIP clusterIPs externalName ipFamilies ipFamilyPolicy loadBalancerIP \
         loadBalancerClass allocateLoadBalancerNodePorts healthCheckNodePort sessionAffinity \
         trafficDistribution=PreferClose|PreferSameZone externalTrafficPolicy=Cluster internalTrafficPolicy=Cluster \
         publishNotReadyAddresses=false",
    ),
    (
        "HorizontalPodAutoscaler",
        "scaleTargetRef minReplicas:count maxReplicas:count metrics targetCPUUtilizationPercentage:count \
         behavior:behavior",
    ),
    ("behavior", "scaleUp:scale-up scaleDown:scale-down"),
    ("scale-up", "stabilizationWindowSeconds=0 selectPolicy=Max"),
    ("scale-down", "stabilizationWindowSeconds:count selectPolicy=Max"),
    (
        "Deployment StatefulSet DaemonSet ReplicaSet ReplicationController Rollout DeploymentConfig",
        "replicas selector template strategy:strategy updateStrategy:strategy workloadRef serviceName triggers \
         revisionHistoryLimit progressDeadlineSeconds podManagementPolicy volumeClaimTemplates \
         persistentVolumeClaimRetentionPolicy minReadySeconds=0 paused=false",
    ),
    ("strategy", "type=RollingUpdate|Rolling|Recreate rollingUpdate:rolling"),
    ("rolling", "maxSurge maxUnavailable partition=0"),
    ("KnativeService", "template"),
    (
        "CronJob",
        "schedule timeZone suspend jobTemplate successfulJobsHistoryLimit failedJobsHistoryLimit \
         concurrencyPolicy=Allow",
    ),
    (
        "pod",
        "containers:container initContainers volumes terminationGracePeriodSeconds affinity nodeSelector \
         topologySpreadConstraints tolerations nodeName serviceAccount serviceAccountName \
         automountServiceAccountToken securityContext imagePullSecrets restartPolicy dnsPolicy schedulerName \
         priority priorityClassName preemptionPolicy enableServiceLinks hostname subdomain hostNetwork hostPID \
         hostIPC shareProcessNamespace runtimeClassName os containerConcurrency",
    ),
    (
        "container",
        "name image imagePullPolicy command args workingDir env envFrom ports volumeMounts volumeDevices \
         readinessProbe livenessProbe startupProbe lifecycle:lifecycle resources:resources securityContext stdin tty \
         terminationMessagePath terminationMessagePolicy",
    ),
    ("lifecycle", "preStop"),
    ("resources", "requests"),
    // CloudNativePG and Strimzi
    (
        "CnpgCluster",
        "instances:count postgresql:postgresql maxSyncReplicas:count minSyncReplicas=0 failoverDelay=0 description \
         imageName imageCatalogRef imagePullPolicy imagePullSecrets storage walStorage bootstrap backup plugins \
         externalClusters monitoring logLevel certificates superuserSecret enableSuperuserAccess inheritedMetadata \
         serviceAccountTemplate priorityClassName managed:managed resources:resources",
    ),
    ("managed", "roles"),
    (
        "postgresql",
        "parameters:parameters synchronous:synchronous pg_hba pg_ident shared_preload_libraries",
    ),
    ("parameters", "max_connections:count"),
    ("synchronous", "method=any number:count dataDurability"),
    ("StrimziKafka", "kafka:kafka entityOperator kafkaExporter clusterCa clientsCa"),
    (
        "kafka",
        "replicas:count config:kafka-config version metadataVersion image listeners storage logging metricsConfig \
         authorization resources:resources",
    ),
    (
        "kafka-config",
        "default.replication.factor:count num.partitions:count inter.broker.protocol.version \
         log.message.format.version",
    ),
    ("StrimziKafkaNodePool", "replicas:count roles storage resources:resources"),
    ("StrimziKafkaTopic", "topicName replicas:count partitions:count"),
];

/// Parts of the keys of annotations that are read, or that have no effect on traffic.
const KNOWN_ANNOTATIONS: &str = "kubectl.kubernetes.io/ helm.sh/ argocd.argoproj.io/ fluxcd.io/ kompose. checksum \
    description prometheus.io/ datadoghq.com/ opentelemetry.io/ cert-manager.io/ tls-acme external-dns. \
    openshift.io/generated-by openshift.io/host.generated app.kubernetes.io/ config.kubernetes.io/ seccomp. apparmor. \
    sidecar.istio.io/inject sidecar.istio.io/status sidecar.istio.io/rewriteAppHTTPProbers istio.io/rev \
    service.kubernetes.io/topology- kubernetes.io/ingress.class /rewrite-target /use-regex ssl-redirect cors \
    /auth-signin /auth-response-headers knative.dev/min knative.dev/max";

/// What a shape says about a field: the rest of its entry after the key.
fn entry(shape: &str, key: &str) -> Option<&'static str> {
    let (_, fields) = SHAPES.iter().find(|(names, _)| is_one_of(shape, names))?;
    fields.split(' ').find_map(|field| match field.strip_prefix('+') {
        Some(other) => entry(other, key),
        None => {
            field.strip_prefix(key).filter(|rest| rest.is_empty() || rest.starts_with([':', '=']))
        }
    })
}

/// Adds the paths of the fields in a value that its shape does not know.
fn find_unknown(value: &Value, shape: &str, path: &str, unknown: &mut Vec<String>) {
    for item in value.items() {
        find_unknown(item, shape, path, unknown);
    }
    for (key, child) in value.fields() {
        let path = if path.is_empty() { key.to_string() } else { format!("{path}.{key}") };
        let is_known = match entry(shape, key) {
            _ if *child == Value::NULL || *child == Value::List(Vec::new()) => true,
            None => false,
            Some("") => true,
            Some(":time") => duration(child).is_some() || is_zero(child),
            Some(":count") => count(child).is_some(),
            Some(":percent") => percentage(child).is_some(),
            Some(rest) => match rest.split_at(1) {
                ("=", values) => values.split('|').any(|known| known == child.text()),
                (_, inner) => {
                    find_unknown(child, inner, &path, unknown);
                    !matches!(child, Value::Scalar(_))
                }
            },
        };
        if !is_known {
            unknown.push(path);
        }
    }
}

/// The keys of the annotations of an object or a template that may affect traffic.
fn unknown_annotations(value: &Value, kind: &str) -> Vec<String> {
    let is_known = |key: &str| {
        KNOWN_ANNOTATIONS.split(' ').any(|part| key.contains(part))
            || kind == "Ingress" && super::policies::is_ingress_annotation(key)
    };
    let keys = at(value, "metadata.annotations").fields().iter().map(|(key, _)| key.to_string());
    keys.filter(|key| !is_known(key)).collect()
}

impl Cluster<'_> {
    /// Adds a remark for each unknown field, with the objects that have it.
    pub fn audit(&mut self) {
        let mut owners: BTreeMap<String, Vec<String>> = BTreeMap::new();
        let mut add = |object: &Object, fields: Vec<String>| {
            for field in fields {
                let titles = owners.entry(one_line(&field, 100)).or_default();
                if titles.last() != Some(&object.title()) {
                    titles.push(object.title());
                }
            }
        };

        for object in self.objects.of_kinds(super::objects::READ) {
            let mut unknown = Vec::new();
            if SHAPES.iter().any(|(names, _)| is_one_of(object.kind, names)) {
                find_unknown(object.at("spec"), object.kind, "", &mut unknown);
            }
            if is_one_of(object.kind, ROUTES)
                || is_one_of(object.kind, "Service Gateway DestinationRule")
            {
                unknown.extend(unknown_annotations(object.value, object.kind));
            }
            add(&object, unknown);
        }
        for workload in self
            .workloads
            .iter()
            .filter(|workload| self.graph.kind(workload.component) != Kind::Omitted)
        {
            let object = &workload.object;
            let mut unknown = unknown_annotations(workload.template, object.kind);
            if object.kind != "Pod" {
                find_unknown(object.at("spec"), object.kind, "", &mut unknown);
            }
            find_unknown(workload.template.get("spec"), "pod", "", &mut unknown);
            add(object, unknown);
        }

        for (field, mut titles) in owners {
            if titles.len() > MAX_NAMED {
                let others = titles.split_off(MAX_NAMED - 1).len();
                titles.push(format!("{others} more"));
            }
            self.remarks.add(UNMODELLED, format!("{field} in {}", titles.join(" and ")));
        }
    }
}
