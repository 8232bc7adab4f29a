package kontiki.e2e;

import static kontiki.e2e.fixture.Poll.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Release;
import kontiki.e2e.fixture.RequestLoop;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Upgrades a single host with three datastore members from earlier releases to this build. */
@Tag("long")
class ThreeMemberUpgradeTest {
  private static final String MEMBERS =
      "--endpoints https://127.0.0.1:2379,https://127.0.0.1:2381,https://127.0.0.1:2383";

  private static final String POLICY =
      """
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicy
      metadata: {name: kept}
      spec:
        matchConstraints:
          resourceRules:
          - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}
        validations:
        - {expression: "object.metadata.name != 'bad'", message: no map may be called bad}
      ---
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicyBinding
      metadata: {name: kept}
      spec: {policyName: kept, validationActions: [Deny]}
      """;

  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);

  private Host host;
  private Cluster cluster;

  @Test
  @Timeout(value = 35, unit = TimeUnit.MINUTES)
  void noRequestFailsAndAllObjectsAreKept() {
    startOn(Release.LAST);
    List<String> identities = identities();
    upgradeUnderLoad();

    testbed.step("all objects are kept, no pod was restarted, and exec and new pods work");
    assertThat(identities()).isEqualTo(identities);
    cluster.kubectl("exec deployment/kept -- echo here").succeeds("^here$");
    cluster.kubectl("scale deployment kept --replicas=3").succeeds();
    cluster.awaitReadyPods(3, "app=kept");

    testbed.step("the upgraded cluster stops and starts again");
    host.kontiki("down --keep-data").succeeds();
    cluster.up(host.launcher(), "--isolated");
    assertThat(cluster.get(ConfigMap.class, "kept").getData()).containsEntry("colour", "blue");
    cluster.awaitReadyPods(3, "app=kept");
    cluster.down();
  }

  @Test
  @Timeout(value = 35, unit = TimeUnit.MINUTES)
  void theFirstReleaseMustBeStoppedFirst() {
    startOn(Release.FIRST);
    host.kontiki("upgrade apply --yes").fails("can only be upgraded from 1.1.0");
    host.kontiki("down --keep-data").succeeds();
    cluster.up(host.launcher(), "--isolated");
    assertThat(cluster.get(ConfigMap.class, "kept").getData()).containsEntry("colour", "blue");
    cluster.kubectl("create configmap bad").fails("no map may be called bad");
    cluster.awaitReadyPods(2, "app=kept");
    cluster.down();
  }

  private void startOn(String version) {
    String launcher = Release.launcher(testbed, version);
    host = testbed.addHost("alpha");
    cluster = new Cluster(host);
    testbed.step("release " + version + " starts a cluster with three datastore members");
    cluster.up(launcher, "--members", "3");
    cluster.kubectl("create deployment kept --image=kontiki/kubia --replicas=2").succeeds();
    cluster.kubectl("expose deployment kept --port=80 --target-port=8080").succeeds();
    cluster.kubectl("create configmap kept --from-literal=colour=blue").succeeds();
    cluster.kubectl("create secret generic kept --from-literal=key=s3cret").succeeds();
    cluster.apply(POLICY);
    cluster.awaitReadyPods(2, "app=kept");
  }

  /** Returns the UIDs of objects, and the IPs and container IDs of pods. */
  private List<String> identities() {
    List<String> identities = new ArrayList<>();
    cluster
        .kubectl(
            "get deployments,replicasets,services,secrets,validatingadmissionpolicies -o",
            "jsonpath={range .items[*]}{.kind} {.metadata.name} {.metadata.uid}{\"\\n\"}{end}")
        .succeeds("^Deployment kept ", "^Secret kept ", "^ValidatingAdmissionPolicy kept ")
        .stdout()
        .lines()
        .forEach(identities::add);
    for (var pod : cluster.pods("app=kept")) {
      identities.add(pod.getMetadata().getUid() + " " + pod.getStatus().getPodIP());
      for (ContainerStatus container : pod.getStatus().getContainerStatuses()) {
        identities.add(container.getContainerID());
      }
    }
    return identities;
  }

  private void upgradeUnderLoad() {
    String url = cluster.serviceUrl("kept");
    within(20, () -> host.curl(url).succeeds("You've hit"));
    String create = "create configmap --from-literal=a=b --request-timeout=60s load-";
    List<RequestLoop> loops =
        List.of(
            new RequestLoop("API", number -> cluster.kubectl(create + number).succeeds()),
            new RequestLoop(
                "datastore",
                number -> host.kontiki("kv put " + MEMBERS + " kept " + number).succeeds()),
            new RequestLoop("Service", _ -> host.curl(url).succeeds("You've hit")));
    loops.forEach(testbed::closeAfterTest);
    String randomSeed = Integer.toString(RandomGenerator.getDefault().nextInt(Integer.MAX_VALUE));
    String seed = System.getenv().getOrDefault("SEED", randomSeed);
    CompletableFuture<Result> chaos =
        CompletableFuture.supplyAsync(() -> checkConsistency(seed), Thread.ofVirtual()::start);

    testbed.step("upgrade apply restarts the components one at a time, under load; SEED=" + seed);
    host.kontiki("upgrade apply --yes").succeeds("This host runs");
    host.kontiki("upgrade apply --yes").succeeds("nothing was changed");
    loops.forEach(RequestLoop::assertNoFailure);
    testbed.step("the datastore stayed consistent for its clients");
    chaos.join().succeeds();
  }

  /** Uses the datastore while its members restart, and then checks the history. */
  private Result checkConsistency(String seed) {
    String command =
        "chaos run %s --cacert %2$s/ca.crt --cert %2$s/kv.crt --key %2$s/kv.key --time 150 --clients 3 --dir /var/lib/chaos --seed %3$s"
            .formatted(MEMBERS, Host.DATA_DIR + "/pki/store-client", seed);
    return host.run(
        Duration.ofMinutes(10),
        "",
        LocalCommands.concat(List.of(host.launcher()), command.split(" ")));
  }
}
