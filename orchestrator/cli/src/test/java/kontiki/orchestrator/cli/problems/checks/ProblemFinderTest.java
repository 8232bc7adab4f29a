package kontiki.orchestrator.cli.problems.checks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProblemFinderTest {
  static final Instant NOW = Instant.parse("2030-01-01T12:00:00Z");

  private static final String WEB =
      """
      - {kind: Deployment, metadata: {name: web, creationTimestamp: @9000}, spec: {replicas: 2}, status: {readyReplicas: 1}}
      - {kind: ReplicaSet, metadata: {name: web-1, ownerReferences: [{kind: Deployment, name: web}]}}
      - {kind: Pod, metadata: {name: fine, ownerReferences: [{kind: ReplicaSet, name: web-1}]},
         status: {phase: Running, conditions: [{type: Ready, status: 'True', lastTransitionTime: @8000}]}}
      """;

  /** Parses a YAML list of objects, in which {@code @N} is N seconds ago. */
  static List<JsonObject> objects(String yaml) {
    String text =
        Pattern.compile("@(\\d+)")
            .matcher(yaml)
            .replaceAll(age -> "'" + NOW.minusSeconds(Long.parseLong(age.group(1))) + "'");
    return Yaml.parseObject(("items:\n" + text).getBytes(UTF_8), JsonLimits.TRUSTED, _ -> {})
        .objects("items");
  }

  private static List<Problem> problems(String yaml) {
    return problems(objects(yaml), List.of());
  }

  private static List<Problem> problems(List<JsonObject> objects, List<JsonObject> stats) {
    return new ProblemFinder(new ClusterSnapshot(NOW, objects, stats, Set.of(), ""))
        .find((object, reason) -> {
          throw new AssertionError(object + ": " + reason);
        });
  }

  private static List<String> find(String yaml) {
    return problems(yaml).stream()
        .map(one -> one.name() + " " + one.owner().typeAndName() + ": " + one.cause())
        .toList();
  }

  /** A pod of the Deployment that has not been ready for that many seconds. */
  private static String pod(
      int seconds, String phase, String containerSpec, String containerStatus) {
    return WEB
        + """
        - {kind: Pod, metadata: {name: p, uid: u, ownerReferences: [{kind: ReplicaSet, name: web-1}]},
           spec: {nodeName: n1, restartPolicy: Always, containers: [{name: app, image: img, %s}]},
           status: {phase: %s, conditions: [{type: Ready, status: 'False', lastTransitionTime: @%d}],
             containerStatuses: [{name: app, %s}]}}
        """
            .formatted(containerSpec, phase, seconds, containerStatus);
  }

  @Test
  void aNormalRolloutHasNoProblems() {
    assertThat(find(pod(200, "Pending", "", "state: {waiting: {reason: ContainerCreating}}")))
        .isEmpty();
    String running = "state: {running: {startedAt: @100}}";
    assertThat(find(pod(200, "Running", "", running))).isEmpty();
    String slow = "startupProbe: {periodSeconds: 10, failureThreshold: 60}";
    assertThat(find(pod(800, "Running", slow, running))).isEmpty();
    assertThat(find(pod(1000, "Running", slow, running)))
        .containsExactly(
            "KubeDeploymentReplicasMismatch deployment/web: 1 of 2 pods are ready",
            "KubePodNotReady deployment/web: container app is running but not ready");
  }

  @Test
  void anUnhealthyPodOfAJobIsAProblemOnlyInAComposeService() {
    String job =
        """
        - {kind: Job, metadata: {name: db, annotations: {%s}}, status: {active: 1}}
        - {kind: Pod, metadata: {name: p, ownerReferences: [{kind: Job, name: db}]},
           spec: {nodeName: n1, containers: [{name: app, image: img}]},
           status: {phase: Running, conditions: [{type: Ready, status: 'False', lastTransitionTime: @1000}],
             containerStatuses: [{name: app, state: {running: {startedAt: @1000}}}]}}
        """;
    assertThat(find(job.formatted(""))).isEmpty();
    assertThat(find(job.formatted("compose.kontiki.io/min-ready-seconds: '0'")))
        .containsExactly("KubePodNotReady job/db: container app is running but not ready");
  }

  @Test
  void missingPodsAreAProblemOnlyLongAfterTheLastChange() {
    assertThat(find(WEB))
        .containsExactly("KubeDeploymentReplicasMismatch deployment/web: 1 of 2 pods are ready");
    assertThat(
            find(
                WEB.replace(
                    "creationTimestamp: @9000", "managedFields: [{time: @9000}, {time: @5}]")))
        .isEmpty();
    assertThat(find(WEB.replace("@8000", "@5"))).isEmpty();
  }

  @Test
  void findsACrashLoopInEachOfItsStatesAndPicksTheLogOfTheCrash() {
    String exit = "{terminated: {exitCode: 2, startedAt: @25, finishedAt: @20}}";
    Map.of(
            "state: {waiting: {reason: CrashLoopBackOff}}, lastState: " + exit, true,
            "state: {running: {startedAt: @3}}, lastState: " + exit, true,
            "state: " + exit, false)
        .forEach((state, previous) -> {
          Problem problem = problems(pod(5, "Running", "", "restartCount: 4, " + state)).getLast();
          assertThat(problem.name()).isEqualTo("KubePodCrashLooping");
          assertThat(problem.cause())
              .isEqualTo("container app exited with code 2 and has restarted 4 times");
          assertThat(problem.log()).isEqualTo(new Problem.LogSource("", "p", "app", previous));
        });
    assertThat(
            find(
                pod(
                    5,
                    "Running",
                    "",
                    "restartCount: 4, state: {running: {startedAt: @60}}, lastState: " + exit)))
        .isEmpty();
  }

  @Test
  void reportsAnOomKillForAnHour() {
    String status =
        "restartCount: 1, state: {running: {startedAt: @9}}, lastState: {terminated: {reason:"
            + " OOMKilled, finishedAt: @%d}}";
    String limit = "resources: {limits: {memory: 64Mi}}";
    assertThat(find(pod(5, "Running", limit, status.formatted(60))))
        .contains(
            "KubeContainerOOMKilled deployment/web: container app ran out of memory (limit 64Mi)");
    assertThat(find(pod(5, "Running", limit, status.formatted(4000)))).isEmpty();
  }

  @Test
  void usesTheLatestWarningOfThisObject() {
    String event =
        "- {kind: Event, metadata: {namespace: %s}, type: %s, reason: %s, lastTimestamp: @%d,"
            + " involvedObject: {kind: Pod, name: p, uid: %s}}\n";
    Problem problem =
        problems(
                pod(5, "Pending", "", "state: {waiting: {reason: ImagePullBackOff}}")
                    + event.formatted("default", "Warning", "Latest", 20, "u")
                    + event.formatted("default", "Warning", "Older", 30, "u")
                    + event.formatted("default", "Normal", "Normal", 1, "u")
                    + event.formatted("tenant", "Warning", "OtherNamespace", 1, "u")
                    + event.formatted("default", "Warning", "EarlierPod", 1, "old"))
            .getLast();
    assertThat(problem.cause()).isEqualTo("container app cannot pull image img");
    assertThat(problem.lastWarning())
        .isEqualTo(new Problem.Warning(NOW.minusSeconds(20), "Latest", "", 1));
  }

  @Test
  void aFailedJobIsAProblemUntilItsCronJobSucceeds() {
    String jobs =
        """
        - {kind: CronJob, metadata: {name: c}, status: {lastSuccessfulTime: @%d}}
        - {kind: Job, metadata: {name: j, ownerReferences: [{kind: CronJob, name: c}]},
           status: {conditions: [{type: Failed, status: 'True', reason: BackoffLimitExceeded, lastTransitionTime: @100}]}}
        - {kind: Pod, metadata: {name: p, ownerReferences: [{kind: Job, name: j}]},
           status: {phase: Failed, containerStatuses: [{name: a, state: {terminated: {exitCode: 7}}}]}}
        """;
    assertThat(find(jobs.formatted(200)))
        .containsExactly(
            "KubeJobFailed cronjob/c: BackoffLimitExceeded; container a exited with code 7");
    assertThat(find(jobs.formatted(50))).isEmpty();
  }

  private static final String SERVICE =
      "- {kind: Service, metadata: {name: s, creationTimestamp: @40}, spec: {selector: {app:"
          + " x}}}\n";

  @Test
  void reportsASelectorThatMatchesNoPod() {
    String elsewhere =
        """
        - {kind: Pod, metadata: {name: p, namespace: other, labels: {app: x}}, status: {conditions: [{type: Ready, status: 'True'}]}}
        - {kind: Pod, metadata: {name: done, labels: {app: x}}, status: {phase: Succeeded}}
        - {kind: ReplicaSet, metadata: {name: old, ownerReferences: [{kind: Deployment, name: d}]}, spec: {template: {metadata: {labels: {app: x}}}}}
        """;
    assertThat(find(SERVICE + elsewhere))
        .containsExactly(
            "KubeServiceWithoutEndpoints service/s: the selector app=x matches no pod");
    assertThat(find(SERVICE + elsewhere.replace("namespace: other, ", ""))).isEmpty();
    assertThat(find(SERVICE.replace("@40", "@5"))).isEmpty();
    assertThat(find(SERVICE.replace("name: s", "namespace: kube-system, name: kube-dns")))
        .isEmpty();
    assertThat(find(SERVICE.replace("selector:", "type: ExternalName, selector:"))).isEmpty();
  }

  @Test
  void aServiceOfAWorkloadWithoutPodsIsAProblemOnlyIfTheWorkloadIs() {
    String workload =
        "- {kind: Deployment, metadata: {name: d, creationTimestamp: @%d},"
            + " spec: {replicas: %d, template: {metadata: {labels: {app: x}}}}}";
    assertThat(find(SERVICE + workload.formatted(9000, 0))).isEmpty();
    assertThat(find(SERVICE + workload.formatted(5, 1))).isEmpty();
    assertThat(find(SERVICE + workload.formatted(9000, 1)))
        .contains(
            "KubeServiceWithoutEndpoints service/s: the selector app=x matches deployment/d, which"
                + " has no pods");
  }

  @Test
  void reportsAServiceWhosePodsFailButNotWhileTheyStart() {
    String pod =
        """
        - {kind: Pod, metadata: {name: p, labels: {app: x}, creationTimestamp: @60},
           status: {phase: Pending, containerStatuses: [{name: a, state: {waiting: {reason: %s}}}]}}
        """;
    assertThat(find(SERVICE + pod.formatted("ContainerCreating"))).isEmpty();
    assertThat(find(SERVICE + pod.formatted("ErrImagePull")))
        .contains(
            "KubeServiceWithoutEndpoints service/s: its pods are not ready: 0 of 1 with the labels"
                + " app=x");
  }

  /** Each object is healthy once the second text is replaced with the third. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          KubePodUnschedulable | @40 | @5 | kind: Pod, metadata: {creationTimestamp: @50}, status: {conditions: [{type: PodScheduled, status: 'False', reason: Unschedulable, lastTransitionTime: @40}]}
          KubePodNotReady | spec: {} | spec: {schedulingGates: [{name: g}]} | kind: Pod, spec: {}, status: {phase: Pending}
          KubePodFailed | Failed | Succeeded | kind: Pod, status: {phase: Failed}
          KubeDeploymentRolloutStuck | False | True | kind: Deployment, status: {conditions: [{type: Progressing, status: 'False'}]}
          KubeStatefulSetGenerationMismatch | @400 | @5 | kind: StatefulSet, metadata: {generation: 1, creationTimestamp: @400}
          KubeStatefulSetReplicasMismatch | 2 | 1 | kind: StatefulSet, spec: {replicas: 2}, status: {readyReplicas: 1}
          KubeDaemonSetRolloutStuck | 2 | 1 | kind: DaemonSet, status: {desiredNumberScheduled: 2, numberReady: 1}
          KubeHpaNotScaling | Failed | ScalingDisabled | kind: HorizontalPodAutoscaler, status: {conditions: [{type: ScalingActive, status: 'False', reason: Failed, lastTransitionTime: @400}]}
          KubeHpaMaxedOut | 3 | 1 | kind: HorizontalPodAutoscaler, spec: {minReplicas: 1, maxReplicas: 3}, status: {conditions: [{type: ScalingLimited, status: 'True', reason: TooManyReplicas, lastTransitionTime: @400}]}
          KubeNodeNotReady | @400 | @5 | kind: Node, metadata: {creationTimestamp: @400}, status: {conditions: [{type: Ready, status: 'False'}]}
          KubeNodePressure | DiskPressure | Other | kind: Node, status: {conditions: [{type: Ready, status: 'True'}, {type: DiskPressure, status: 'True'}]}
          KontikiLogRotationFailing | LogRotation | Other | kind: Node, status: {conditions: [{type: Ready, status: 'True'}, {type: LogRotationFailing, status: 'True'}]}
          KontikiCertificateExpiresSoon | 1894 | 1994 | kind: Node, metadata: {creationTimestamp: @5, annotations: {kontiki.io/certificates: apiserver/admin=1894000000}}
          KubeAggregatedAPIDown | False | True | kind: APIService, status: {conditions: [{type: Available, status: 'False'}]}
          KubeSchedulerDown | @100 | @70 | kind: Lease, metadata: {namespace: kube-system, name: kube-scheduler}, spec: {leaseDurationSeconds: 60, renewTime: @100}
          KontikiBackupFailed | 17 | 19 | kind: ConfigMap, metadata: {namespace: kube-system, name: kontiki-backups}, data: {last-success: '17', last-failure: '18'}
          KontikiBackupOverdue | 1794 | 1994 | kind: ConfigMap, metadata: {namespace: kube-system, name: kontiki-backups}, data: {overdue-at: '1794000000'}
          KontikiBackupSuspended | suspended | other | kind: ConfigMap, metadata: {namespace: kube-system, name: kontiki-backups}, data: {suspended: a}
          KontikiBackupDamaged | check-error | other | kind: ConfigMap, metadata: {namespace: kube-system, name: kontiki-backups}, data: {check-error: a}
          KontikiVolumeNotBackedUp | problem | other | kind: PersistentVolumeClaim, metadata: {annotations: {backup.kontiki.io/problem: failed}}
          KontikiSnapshotFailed | kube-system | tenant | kind: ConfigMap, metadata: {namespace: kube-system, name: kontiki-backups}, data: {snapshot-error.a: full}
          DatastoreUnhealthy | etcd-0 | scheduler | kind: ComponentStatus, metadata: {name: etcd-0}, conditions: [{type: Healthy, status: 'False'}]
          KubeQuotaExceeded | 1025Mi | 1024Mi | kind: ResourceQuota, status: {hard: {memory: 1Gi}, used: {memory: 1025Mi}}
          KubePersistentVolumeClaimPending | spec: {} | spec: {storageClassName: late} | kind: PersistentVolumeClaim, spec: {}, status: {phase: Pending}
          KubePersistentVolumeErrors | Failed | Bound | kind: PersistentVolume, status: {phase: Failed}
          KubeObjectStuckTerminating | @400 | @60 | kind: Service, metadata: {name: s, deletionTimestamp: @400, ownerReferences: [{kind: Service, name: s}]}
          """)
  void findsTheProblemOnlyInTheFaultyState(
      String name, String faulty, String healthy, String object) {
    assertThat(problems("- {" + object + "}")).extracting(Problem::name).containsExactly(name);
    assertThat(problems("- {" + object.replace(faulty, healthy) + "}")).isEmpty();
  }

  @Test
  void reportsAFullVolumeOnce() {
    List<JsonObject> claims = objects("- {kind: PersistentVolumeClaim, metadata: {name: data}}");
    String stats =
        "- {pvcRef: {name: data}, capacityBytes: 1000, availableBytes: 20, inodes: 10, inodesFree:"
            + " 9}\n";
    assertThat(problems(claims, objects(stats + stats)))
        .extracting(Problem::cause)
        .containsExactly("the volume has 2.0% of its space free");
  }
}
