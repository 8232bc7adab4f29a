package kontiki.node.kubelet.csi;

import static kontiki.node.kubelet.csi.VolumeFixture.ownership;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import kontiki.node.csi.pb.NodeServiceCapability.RPC.Type;
import kontiki.orchestrator.client.Json;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which volume operations go to the CSI driver and which the kubelet performs itself. */
class CsiVolumeManagerTest {
  private static final String NAME = "disks.test";

  @TempDir private Path directory;
  private VolumeFixture node;

  @BeforeEach
  void setUp() throws IOException {
    node = new VolumeFixture(directory);
  }

  @AfterEach
  void tearDown() throws IOException {
    if (node != null) {
      node.close();
    }
  }

  @Test
  void onlyOneConcurrentPodGetsSinglePodVolume() throws Exception {
    node.driver(NAME, "{}");
    node.createBoundClaim(NAME, "v", "{'accessModes':['ReadWriteOncePod']}");
    CyclicBarrier together = new CyclicBarrier(8);
    List<Callable<Path>> pods = new ArrayList<>();
    for (int i = 0; i < together.getParties(); i++) {
      Pod pod = node.pod("p" + i, "v", "{}");
      pods.add(() -> {
        together.await();
        return node.prepare(pod);
      });
    }
    try (var threads = Executors.newCachedThreadPool()) {
      assertThat(threads.invokeAll(pods))
          .filteredOn(each -> each.state() == Future.State.FAILED)
          .hasSize(pods.size() - 1)
          .allSatisfy(
              each -> assertThat(each.exceptionNow()).hasMessageContaining("already in use"));
    }
  }

  @Test
  void expandsVolumeInUseAndRetriesAfterFailure() throws IOException {
    FakeCsiDriver driver = node.driver(NAME, "{}", Type.EXPAND_VOLUME);
    node.createBoundClaim(NAME, "v", "{'capacity':{'storage':'1Gi'}}");
    Pod pod = node.pod("p", "v", "{}");
    Path place = node.prepare(pod);
    node.change("v", "{'capacity':{'storage':'3Gi'}}");
    driver.fail("expand");
    assertThat(node.prepare(pod)).isEqualTo(place);
    assertThat(capacity()).hasToString("1Gi");
    node.prepare(pod);
    assertThat(capacity()).hasToString("3Gi");
    node.prepare(pod);
    assertThat(driver.calls("v")).containsExactly("publish", "expand", "expand");
  }

  @ParameterizedTest
  @CsvSource({"stage, nodeStage", "publish, nodePublish"})
  void driverErrorLacksTheSecretsOfItsRequest(String call, String field) throws IOException {
    FakeCsiDriver driver = node.driver(NAME, "{}", Type.STAGE_UNSTAGE_VOLUME);
    node.createBoundClaim(NAME, "v", "{}");
    new StorageObjectFactory(node.client(), NAME).secret("v", field, "hunter22");
    driver.during(
        call,
        () -> {
          throw new IOException("mount -o password=hunter22,ro failed");
        });
    assertThatThrownBy(() -> node.prepare(node.pod("p", "v", "{}")))
        .hasMessageContaining("password=[redacted],ro");
  }

  private Quantity capacity() {
    var claims = node.client().resource(PersistentVolumeClaim.class).inNamespace("default");
    return claims.get("v").getStatus().getCapacity().get("storage");
  }

  @ParameterizedTest
  @CsvSource({
    "File, ReadWriteMany, '', 0:7",
    "None, ReadWriteOnce, ext4, 0:0",
    "ReadWriteOnceWithFSType, ReadWriteOnce, ext4, 0:7",
    "ReadWriteOnceWithFSType, ReadWriteOnce, '', 0:0",
    "ReadWriteOnceWithFSType, ReadWriteMany, ext4, 0:0",
  })
  void honorsDriverFsGroupPolicy(String policy, String access, String type, String owner)
      throws IOException {
    FakeCsiDriver driver = node.driver(NAME, "{'fsGroupPolicy':'%s'}".formatted(policy));
    node.createBoundClaim(
        NAME, "v", "{'accessModes':['%s'],'csi':{'fsType':'%s'}}".formatted(access, type));
    assertThat(ownership(node.prepare(node.pod("p", "v", "{'fsGroup':7}")))).startsWith(owner);
    assertThat(driver.published("v").getVolumeCapability().getMount().getVolumeMountGroup())
        .isEmpty();
  }

  @Test
  void delegatesFsGroupToDriverThatSupportsIt() throws IOException {
    FakeCsiDriver driver = node.driver(NAME, "{}", Type.VOLUME_MOUNT_GROUP);
    node.createBoundClaim(NAME, "v", "{}");
    assertThat(ownership(node.prepare(node.pod("p", "v", "{'fsGroup':7}")))).startsWith("0:0");
    assertThat(driver.published("v").getVolumeCapability().getMount().getVolumeMountGroup())
        .isEqualTo("7");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void passesRequestedServiceAccountTokensToDriver(boolean secret) throws IOException {
    FakeCsiDriver driver =
        node.driver(
            NAME,
            "{'tokenRequests':[{'audience':'vault','expirationSeconds':600}],'serviceAccountTokenInSecrets':%s}"
                .formatted(secret));
    node.createBoundClaim(NAME, "v", "{}");
    node.prepare(node.pod("p", "v", "{}"));
    String key = "csi.storage.k8s.io/serviceAccount.tokens";
    var asked = driver.published("v");
    assertThat(secret ? asked.getVolumeContextMap() : asked.getSecretsMap()).doesNotContainKey(key);
    String tokens = secret ? asked.getSecretsOrThrow(key) : asked.getVolumeContextOrThrow(key);
    var vault = Json.tree(tokens.getBytes(StandardCharsets.UTF_8)).get("vault");
    assertThat(vault.get("token").toString()).startsWith("\"p-to-vault.");
    assertThat(vault.get("expirationTimestamp")).hasToString("\"1970-01-01T00:10:00Z\"");
  }
}
