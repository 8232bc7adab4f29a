package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeMatch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that a PVC is either bound as requested or gets an event with the reason. JSON here uses
 * single quotes.
 */
class PvcSimulationTest {
  private static final String CLONE =
      "{'dataSource':{'kind':'PersistentVolumeClaim','name':'source'}}";

  private final ControllerSimulation sim = new ControllerSimulation(640);
  private final Resource<PersistentVolumeClaim> claims =
      sim.client.resource(PersistentVolumeClaim.class).inNamespace("default");
  private final Resource<PersistentVolume> volumes = sim.client.resource(PersistentVolume.class);

  @BeforeEach
  void setUp() {
    sim.addNode("n1");
    sim.client
        .resource(Node.class)
        .mergePatch(
            "n1", read("{'metadata':{'labels':{'kubernetes.io/hostname':'n1'}}}", Map.class));
  }

  private static <T> T read(String json, Class<T> type) {
    return Json.read(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), type);
  }

  /** Creates a PVC for which the scheduler has selected a node. */
  private void claim(String name, String node, String spec) {
    claims.create(
        read(
            """
            {'metadata':{'name':'%s','namespace':'default','annotations':{'%s':'%s'}},
             'spec':{'accessModes':['ReadWriteOnce'],'storageClassName':'standard',
                     'resources':{'requests':{'storage':'1Gi'}}}}\
            """
                .formatted(name, Claims.SELECTED_NODE, node),
            PersistentVolumeClaim.class));
    claims.mergePatch(name, Map.of("spec", read(spec, Map.class)));
  }

  private void volume(String name, String spec) {
    volumes.create(
        read(
            """
            {'metadata':{'name':'%s','labels':{'name':'%s'}},
             'spec':{'accessModes':['ReadWriteOnce'],'capacity':{'storage':'1Gi'}}}\
            """
                .formatted(name, name),
            PersistentVolume.class));
    volumes.mergePatch(name, Map.of("spec", read(spec, Map.class)));
    sim.settle(() -> VolumeMatch.phase(volumes.get(name)).equals("Available"));
  }

  private void claimOfClass(String parameters) {
    sim.client
        .resource(StorageClass.class)
        .create(
            read(
                """
                {'metadata':{'name':'own'},'provisioner':'%s','parameters':%s,
                 'volumeBindingMode':'WaitForFirstConsumer'}\
                """
                    .formatted(NodeDisk.DRIVER, parameters),
                StorageClass.class));
    claim("data", "n1", "{'storageClassName':'own'}");
  }

  private String awaitBound(String claim) {
    sim.settle(() -> Claims.isBound(claims.get(claim)));
    return Claims.volumeName(claims.get(claim));
  }

  private void assertRejected(String reason, String messagePart) {
    sim.settle(() ->
        sim.events.stream()
            .anyMatch(each -> each.startsWith(reason) && each.contains(messagePart)));
    assertThat(Claims.isBound(claims.get("data"))).isFalse();
    assertThat(volumes.find(NodeDisk.handle(claims.get("data")))).isEmpty();
  }

  @Test
  void bindsCloneOnlyAfterCopyUnderFaults() {
    claim("source", "n1", "{}");
    String source = awaitBound("source");
    claim("data", "n1", CLONE);
    String disks = " /api/v1/nodes/n1/proxy/disks/";
    String copied = "PUT" + disks + NodeDisk.handle(claims.get("data")) + "/from/" + source;
    sim.invariant(() -> !Claims.isBound(claims.get("data")) || sim.api.proxied().contains(copied));
    sim.faults(true);
    sim.run(500);
    String clone = awaitBound("data");
    claims.delete("source", DeleteOptions.DEFAULT);
    sim.settle(() -> volumes.find(source).isEmpty());
    assertThat(sim.api.proxied()).containsOnly(copied, "DELETE" + disks + source);
    assertThat(VolumeMatch.phase(volumes.get(clone))).isEqualTo("Bound");
  }

  @Test
  void bindsRestoredPvcOnlyAfterTheNodeHasTheOwnerUnderFaults() {
    Resource<Namespace> namespaces = sim.client.resource(Namespace.class);
    if (namespaces.find("default").isEmpty()) {
      namespaces.create(read("{'metadata':{'name':'default'}}", Namespace.class));
    }
    claim(
        "data",
        "n1",
        "{'dataSourceRef':{'apiGroup':'%s','kind':'DeletedVolume','name':'pvc-00000001'}}"
            .formatted(NodeDisk.DRIVER));
    String handle = NodeDisk.handle(claims.get("data"));
    String restored = "PUT /api/v1/nodes/n1/proxy/disks/" + handle + "/restore/pvc-00000001";
    sim.invariant(
        () -> !Claims.isBound(claims.get("data")) || sim.api.proxied().contains(restored));
    sim.invariant(() -> volumes.find(handle).stream().allMatch(NodeDisk::hasData));
    sim.faults(true);
    sim.run(500);
    assertThat(volumes.get(awaitBound("data")).getMetadata().getAnnotations())
        .extractingByKey(NodeDisk.DRIVER + "/owner")
        .asString()
        .contains(namespaces.get("default").getMetadata().getUid());
    assertThat(sim.api.proxied()).containsOnly(restored);
  }

  @Test
  void provisionedVolumeGetsTheAttributesClassOfItsPvc() {
    claim("data", "n1", "{'volumeAttributesClassName':'fast'}");
    assertThat(volumes.get(awaitBound("data")).getSpec().getVolumeAttributesClassName())
        .isEqualTo("fast");
  }

  @Test
  void cloneWaitsForSource() {
    claim("data", "n1", CLONE);
    assertRejected("ProvisioningFailed", "\"source\"");
    claim("source", "n1", "{}");
    assertThat(awaitBound("data")).startsWith("pvc-");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          VolumeSnapshot | {'dataSource':{'apiGroup':'snapshot.storage.k8s.io','kind':'VolumeSnapshot','name':'source'}}
          namespace      | {'dataSourceRef':{'kind':'PersistentVolumeClaim','name':'source','namespace':'other'}}
          spec.selector  | {'selector':{'matchLabels':{'a':'b'}}}
          at least 2Gi   | {'dataSourceRef':{'kind':'PersistentVolumeClaim','name':'source'}}
          """)
  void rejectsUnsupportedClaimSpec(String messagePart, String spec) {
    claim("source", "n1", "{'resources':{'requests':{'storage':'2Gi'}}}");
    awaitBound("source");
    claim("data", "n1", spec);
    assertRejected("ProvisioningFailed", messagePart);
  }

  @ParameterizedTest
  @CsvSource({"type, ssd, \"type\"", "mode, rwx, \"rwx\""})
  void rejectsInvalidStorageClassParameter(String name, String value, String messagePart) {
    claimOfClass("{'%s':'%s'}".formatted(name, value));
    assertRejected("ProvisioningFailed", messagePart);
  }

  @Test
  void passesStorageClassModeToNode() {
    claimOfClass("{'mode':'0750'}");
    assertThat(volumes.get(awaitBound("data")).getSpec().getCsi().getVolumeAttributes())
        .isEqualTo(Map.of("mode", "0750"));
  }

  @ParameterizedTest
  @CsvSource({"gone, \"gone\" no longer exists", "n2, is not on node \"n2\""})
  void reschedulesWhenSelectedNodeIsUnsuitable(String node, String messagePart) {
    sim.addNode("n2");
    claim("source", "n1", "{}");
    awaitBound("source");
    claim("data", node, CLONE);
    assertRejected("ProvisioningFailed", messagePart);
    assertThat(claims.get("data").getMetadata().getAnnotations())
        .doesNotContainKey(Claims.SELECTED_NODE);
  }

  @Test
  void delayedBindingSkipsAvailableVolume() {
    volume("elsewhere", "{'storageClassName':'standard'}");
    claim("data", "n1", "{}");
    assertThat(awaitBound("data")).startsWith("pvc-");
  }

  @Test
  void deletesProvisionedVolumeWhenClaimBindsAnother() {
    claim("data", "n1", "{}");
    PersistentVolume taken = volumes.get(awaitBound("data"));
    String spare = "pvc-00000001";
    volumes.create(
        new PersistentVolumeBuilder(taken)
            .withNewMetadata()
            .withName(spare)
            .withAnnotations(taken.getMetadata().getAnnotations())
            .endMetadata()
            .editSpec()
            .editCsi()
            .withVolumeHandle(spare)
            .endCsi()
            .endSpec()
            .withStatus(null)
            .build());
    sim.settle(() -> volumes.find(spare).isEmpty());
    assertThat(sim.api.proxied()).containsOnly("DELETE /api/v1/nodes/n1/proxy/disks/" + spare);
  }

  @Test
  void matchesVolumesBySelectorAndAccessModes() {
    volume("a", "{}");
    volume("b", "{}");
    volume("c", "{'accessModes':['ReadWriteOnce','ReadWriteMany']}");
    claim("selecting", "", "{'storageClassName':'','selector':{'matchLabels':{'name':'b'}}}");
    assertThat(awaitBound("selecting")).isEqualTo("b");
    claim("sharing", "", "{'storageClassName':'','accessModes':['ReadWriteMany']}");
    assertThat(awaitBound("sharing")).isEqualTo("c");
    claim("data", "", "{'storageClassName':'','accessModes':['ReadWriteMany'],'volumeName':'a'}");
    assertRejected("VolumeMismatch", "incompatible accessMode");
  }

  @Test
  void leavesCsiVolumeExpansionToDriver() {
    volume("v", "{'csi':{'driver':'disks.test','volumeHandle':'v'}}");
    claim("data", "", "{'storageClassName':''}");
    awaitBound("data");
    claims.mergePatch(
        "data", Map.of("spec", read("{'resources':{'requests':{'storage':'2Gi'}}}", Map.class)));
    sim.settle(() -> sim.events.stream().anyMatch(each -> each.startsWith("ExternalExpanding")));
    assertThat(Claims.storage(volumes.get("v").getSpec().getCapacity())).isEqualTo(1L << 30);
    assertThat(Claims.storage(claims.get("data").getStatus().getCapacity())).isEqualTo(1L << 30);
  }

  @Test
  void recycledVolumeIsAvailableOnlyAfterAllNodesScrubIt() {
    sim.addNode("n2");
    volume("v", "{'persistentVolumeReclaimPolicy':'Recycle','hostPath':{'path':'/data'}}");
    claim("data", "", "{'storageClassName':''}");
    awaitBound("data");
    assertThat(sim.api.proxied()).isEmpty();
    claims.delete("data", DeleteOptions.DEFAULT);
    sim.settle(() -> VolumeMatch.phase(volumes.get("v")).equals("Available"));
    assertThat(sim.api.proxied())
        .containsOnly(
            "PUT /api/v1/nodes/n1/proxy/disks/recycle", "PUT /api/v1/nodes/n2/proxy/disks/recycle");
    claim("next", "", "{'storageClassName':''}");
    assertThat(awaitBound("next")).isEqualTo("v");
  }

  @Test
  void doesNotRecycleVolumeThatPodUses() {
    volume("v", "{'persistentVolumeReclaimPolicy':'Recycle','hostPath':{'path':'/data'}}");
    claim("data", "", "{'storageClassName':''}");
    awaitBound("data");
    sim.create(
        Pod.class,
        """
        {'metadata':{'name':'p'},
         'spec':{'nodeName':'n1','containers':[{'name':'c','image':'i'}],
                 'volumes':[{'name':'v','persistentVolumeClaim':{'claimName':'data'}}]}}
        """);
    sim.settle(() -> Pods.isReady(sim.pods().get("p")));
    claims.delete("data", DeleteOptions.DEFAULT);
    claims.mergePatch("data", Map.of("metadata", Map.of("finalizers", List.of())));
    sim.settle(() -> true);
    assertThat(VolumeMatch.phase(volumes.get("v"))).isEqualTo("Released");
    assertThat(sim.api.proxied()).isEmpty();

    sim.pods().delete("p", DeleteOptions.DEFAULT);
    sim.settle(() -> VolumeMatch.phase(volumes.get("v")).equals("Available"));
  }

  @Test
  void reportsPreBoundVolumeWithAnotherVolumeMode() {
    volume("v", "{'volumeMode':'Block'}");
    claim("data", "", "{'storageClassName':''}");
    volumes.mergePatch(
        "v", Map.of("spec", Map.of("claimRef", VolumeMatch.reference(claims.get("data")))));
    assertRejected("VolumeMismatch", "PersistentVolume \"v\"");
    assertRejected("VolumeMismatch", "PersistentVolumeClaim \"data\"");
  }

  @Test
  void newVolumesWakeWaitingClaimsBeforeTheirResync() {
    claim("any", "", "{'storageClassName':'manual'}");
    claim("named", "", "{'storageClassName':'','volumeName':'b'}");
    sim.settle(() -> true);
    Instant start = sim.clock.instant();
    for (String volume : List.of("a:manual", "b:")) {
      volumes.create(
          read(
              """
              {'metadata':{'name':'%s'},
               'spec':{'storageClassName':'%s','accessModes':['ReadWriteOnce'],'capacity':{'storage':'1Gi'}}}
              """
                  .formatted(volume.substring(0, 1), volume.substring(2)),
              PersistentVolume.class));
    }
    assertThat(awaitBound("any")).isEqualTo("a");
    assertThat(awaitBound("named")).isEqualTo("b");
    assertThat(sim.clock.instant()).isBefore(start.plusSeconds(5));
  }

  @Test
  void marksVolumeAsUsedOnceContainerHasRun() {
    claim("data", "n1", "{}");
    String volume = awaitBound("data");
    sim.run(100);
    assertThat(NodeDisk.hasData(volumes.get(volume))).isFalse();
    sim.client
        .resource(Pod.class)
        .inNamespace("default")
        .create(
            read(
                """
                {'metadata':{'name':'p','namespace':'default'},
                 'spec':{'nodeName':'n1','containers':[{'name':'c','image':'i'}],
                         'volumes':[{'name':'v','persistentVolumeClaim':{'claimName':'data'}}]},
                 'status':{'phase':'Running','containerStatuses':[{'name':'c','state':{'running':{}}}]}}
                """,
                Pod.class));
    sim.settle(() -> NodeDisk.hasData(volumes.get(volume)));
  }
}
