package kontiki.node.kubelet.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.node.kubelet.files.PathHandle;
import kontiki.node.kubelet.mount.LinuxMounter;
import kontiki.node.kubelet.mount.NoOpMounts;
import kontiki.pki.transport.HttpsClient;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests cloning of node disk volumes. */
class ClonesTest {
  private static final String SOURCE = "pvc-00000001";
  private static final String CLONE = "pvc-00000002";

  @TempDir private Path root;

  @BeforeEach
  void setUp() {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root gives files away");
  }

  private NodeDiskDriver disks() throws IOException {
    return NodeDiskDriver.open(root, new NoOpMounts(), _ -> Optional.empty());
  }

  private void copy() throws IOException, InterruptedException {
    NodeDiskDriver disks = disks();
    boolean whole;
    do {
      whole = disks.copy(SOURCE, CLONE);
    } while (!whole);
  }

  @Test
  void cloneMatchesSourceAndOutlivesIt() throws Exception {
    Path source = Files.createDirectory(root.resolve(SOURCE));
    ShellRunner.run(
        source,
        """
        mkdir base ../outside; echo secret >../outside/file; echo row >base/table
        ln base/table again; ln -s ../outside out; ln -s nowhere dangling; mkfifo pipe
        touch "$(printf 'a+%%41 \\377')"; ln -s ../outside "$(printf '\\303\\244')"
        chown -hR 5:7 .; chmod 4751 again; chmod 700 base; chmod 666 pipe; chmod 2770 .
        touch -d 2001-02-03 again base .
        """);
    String list = "find . -printf '%p %y %U:%G %m %n %l\\n' -type f,d -printf '%p %Ts\\n' | sort";
    String before = ShellRunner.run(source, list);
    copy();
    Files.writeString(source.resolve("again"), "later");
    disks().delete(SOURCE);
    // Repeats the request, like a controller that missed the response.
    copy();
    assertThat(ShellRunner.run(root.resolve(CLONE), list)).isEqualTo(before);
    assertThat(root.resolve(CLONE).resolve("again")).hasContent("row");
    disks().delete(CLONE);
    assertThat(ShellRunner.run(root, "find . -type f")).isEqualTo("./outside/file");
  }

  @Test
  void cleansUpFailedOrInterruptedCopy() throws Exception {
    LinuxMounter mounts = new LinuxMounter();
    mounts.mountTmpfs(root, 1L << 20);
    try {
      Files.createDirectories(root.resolve(".new-1").resolve(CLONE));
      Files.write(Files.createDirectory(root.resolve(SOURCE)).resolve("large"), new byte[600_000]);
      assertThatThrownBy(this::copy)
          .hasMessageMatching(".* no space for the \\d+ bytes of the source");
      assertThat(root.toFile().list()).containsExactly(SOURCE);
    } finally {
      mounts.unmountBelow(root);
    }
  }

  @Test
  void doesNotFollowLinkSwappedInDuringCopy() throws IOException {
    Path outside = Files.writeString(root.resolve("outside"), "secret");
    Path entry = Files.writeString(root.resolve("entry"), "own");
    try (PathHandle held = PathHandle.of(entry)) {
      Files.delete(entry);
      Files.createSymbolicLink(entry, outside);
      assertThat(held.readLast(100)).asString().isEqualTo("own");
    }
  }

  @Test
  void longCopyContinuesUntilCancelled() throws Exception {
    BackgroundVolumeTasks copies = new BackgroundVolumeTasks();
    assertThat(copies.startOrPoll(CLONE, new CompletableFuture<Path>()::get)).isFalse();
    copies.cancel(CLONE);
    KubeletUnderTest.await(
        () -> "the first is still running", () -> copies.startOrPoll(CLONE, () -> root));
  }

  @Test
  void kubeletAcceptsPutOnlyForClones() throws Exception {
    try (FakeNode node = FakeNode.start(root);
        HttpsClient client = HttpsClient.create(node.kubelet().apiServer())) {
      Path disks = node.kubelet().config().rootDir().resolve("disks");
      URI copy = node.kubelet().address("/disks/" + CLONE + "/from/" + SOURCE);
      assertThat(put(client, copy)).startsWith("422").contains("is not on this node's disk");
      Files.writeString(Files.createDirectories(disks.resolve(SOURCE)).resolve("file"), "kept");
      assertThat(put(client, copy)).startsWith("200");
      assertThat(put(client, copy.resolve("pods"))).startsWith("404");
      assertThat(put(client, copy.resolve("/disks/" + CLONE))).startsWith("404");
      assertThat(put(client, copy.resolve("/run/default/p/c"))).startsWith("405");
      assertThat(disks.resolve(CLONE).resolve("file")).hasContent("kept");
    }
  }

  private static String put(HttpsClient client, URI address) throws Exception {
    var response =
        client.send(
            HttpRequest.newBuilder(address).PUT(HttpRequest.BodyPublishers.ofString("{}")).build());
    try (InputStream body = response.body()) {
      return response.statusCode() == 409
          ? put(client, address)
          : response.statusCode() + " " + new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
