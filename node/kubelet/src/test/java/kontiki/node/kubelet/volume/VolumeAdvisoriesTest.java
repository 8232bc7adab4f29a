package kontiki.node.kubelet.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.csi.VolumeFixture;
import kontiki.node.kubelet.mount.LinuxMounter;
import kontiki.node.kubelet.mount.Mounter;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.TlsIdentity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Regression tests written from the descriptions of Kubernetes' security advisories. */
class VolumeAdvisoriesTest {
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

  private Path outside() throws IOException {
    Path outside = Files.createDirectory(directory.resolve("outside"));
    Files.writeString(outside.resolve("secret"), "kept");
    return outside;
  }

  /** CVE-2017-1002101. */
  @Test
  void symlinkSubPathCannotEscapeVolume() throws IOException {
    Path volume = Files.createDirectory(directory.resolve("volume"));
    Files.createSymbolicLink(volume.resolve("part"), outside());
    Path place = directory.resolve("shown/0");
    assertThatThrownBy(
            () -> new SubPathMounter(new LinuxMounter()).bindSubPath(volume, "part", place))
        .hasMessage("the path leaves its volume");
    assertThat(place).doesNotExist();
  }

  /** CVE-2021-25741. */
  @Test
  void subPathSwappedForSymlinkBeforeMountCannotEscapeVolume() throws IOException {
    Path outside = outside();
    Path volume = Files.createDirectory(directory.resolve("volume"));
    Path part = Files.createDirectory(volume.resolve("part"));
    Files.createFile(part.resolve("own"));
    InvocationHandler swapBeforeBind =
        (_, method, arguments) -> {
          if (method.getName().equals("bind")) {
            Files.move(part, volume.resolve("moved"));
            Files.createSymbolicLink(part, outside);
          }
          return method.invoke(new LinuxMounter(), arguments);
        };
    Mounter mounts =
        (Mounter)
            Proxy.newProxyInstance(
                Mounter.class.getClassLoader(), new Class<?>[] {Mounter.class}, swapBeforeBind);
    Path place = directory.resolve("shown/0");
    new SubPathMounter(mounts).bindSubPath(volume, "part", place);
    assertThat(part).isSymbolicLink();
    assertThat(place.toFile().list()).containsExactly("own");
  }

  /** CVE-2017-1002102. */
  @Test
  void volumeUpdateDeletesNothingOutsideVolume() throws IOException {
    Path outside = outside();
    Pod pod =
        node.pod(
            "p",
            "{'volumes':[{'name':'data','downwardAPI':{'items':[{'path':'name','fieldRef':{'fieldPath':'metadata.name'}}]}}]}");
    Path data = node.prepare(pod).resolve("..data");
    Files.delete(data);
    Files.createSymbolicLink(data, outside);
    assertThat(node.prepare(pod).resolve("name")).hasContent("p");
    assertThat(outside.resolve("secret")).hasContent("kept");
  }

  /** CVE-2024-10220 and CVE-2025-1767. */
  @Test
  void rejectsGitRepoVolume() {
    Pod pod =
        node.pod(
            "p",
            "{'volumes':[{'name':'data','gitRepo':{'repository':'%s'}}]}".formatted(directory));
    assertThatThrownBy(() -> node.prepare(pod))
        .hasMessageContaining("volume type \"gitRepo\" is not supported");
  }

  /** CVE-2025-0426. */
  @Test
  void checkpointNeedsCredentials() throws Exception {
    try (FakeNode fake = FakeNode.start(directory.resolve("fake"));
        HttpsClient client =
            HttpsClient.create(
                TlsIdentity.trusting(
                    PkiDirectory.open(fake.directory().resolve("pki"))
                        .caCertificate(CertificateSet.API_SERVER_NODE)))) {
      fake.ready("p", FakeNode.container().build());
      var request = HttpRequest.newBuilder(fake.kubelet().address("/checkpoint/default/p/c"));
      var response = client.send(request.POST(HttpRequest.BodyPublishers.noBody()).build());
      response.body().close();
      assertThat(response.statusCode()).isEqualTo(401);
      assertThat(fake.calls().of("checkpointContainer")).isEmpty();
    }
  }
}
