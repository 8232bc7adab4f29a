package kontiki.node.setup.host.images;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import kontiki.base.process.CommandRunner;
import kontiki.node.kubelet.image.Architecture;
import kontiki.node.kubelet.image.ImageArchive;
import kontiki.node.setup.host.system.ProgressBar;
import kontiki.orchestrator.api.value.Sha256;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ImageArchiveReaderTest {
  private static final byte[] PAUSE = ImageArchive.pause(Architecture.AMD64).tar();
  private static final String LAYER = "the content of a layer";

  @TempDir Path directory;
  private final ProgressBar progress = new ProgressBar(new PrintWriter(Writer.nullWriter()), false);

  private FileChannel open(byte[] archive) throws IOException {
    return new ImageArchiveOpener(
            directory.resolve("tmp"), new ByteArrayInputStream(archive), progress)
        .open("-");
  }

  private List<ArchivedImage> read(byte[] archive) throws IOException {
    try (FileChannel file = open(archive)) {
      return new ImageArchiveReader(new TarFile(file), "amd64", progress).images();
    }
  }

  private void put(String name, String text) throws IOException {
    Path file = directory.resolve("content").resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }

  private byte[] pack(String format) throws IOException {
    Path tar = directory.resolve("made.tar");
    CommandRunner.run(
        "tar", "-H", format, "-C", directory + "/content", "-cf", tar.toString(), ".");
    return Files.readAllBytes(tar);
  }

  private static String config(String architecture, int layers) {
    String ids = (",\"sha256:" + Sha256.hex(LAYER) + "\"").repeat(layers).substring(1);
    return "{\"os\":\"linux\",\"architecture\":\"%s\",\"rootfs\":{\"diff_ids\":[%s]}}"
        .formatted(architecture, ids);
  }

  /** Stores a blob, and returns its descriptor without the closing brace. */
  private String blob(String type, String text) throws IOException {
    put("blobs/sha256/" + Sha256.hex(text), text);
    return "{\"mediaType\":\"application/vnd.oci.image.%s\",\"digest\":\"sha256:%s\",\"size\":%d"
        .formatted(type, Sha256.hex(text), text.length());
  }

  private String manifest(String architecture) throws IOException {
    String config = blob("config.v1+json", config(architecture, 1));
    String layer = blob("layer.v1.tar", LAYER);
    return blob("manifest.v1+json", "{\"config\":%s},\"layers\":[%s}]}".formatted(config, layer));
  }

  private static byte[] gzip(byte[] bytes) throws IOException {
    ByteArrayOutputStream zipped = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(zipped)) {
      out.write(bytes);
    }
    return zipped.toByteArray();
  }

  @ParameterizedTest
  @ValueSource(strings = {"gnu", "pax", "ustar"})
  void readsDockerSaveWithLongNamesAndLinkedLayers(String format) throws IOException {
    String first = "a".repeat(97) + "/layer.tar";
    put("config.json", config("amd64", 2));
    put("real/layer.tar", LAYER);
    put(first, LAYER);
    Path link = Files.createDirectory(directory.resolve("content/second")).resolve("layer.tar");
    Files.createSymbolicLink(link, Path.of("../real/layer.tar"));
    put(
        "manifest.json",
        """
        [{"Config":"config.json","RepoTags":["app:1"],"Layers":["%s","second/layer.tar"]}]
        """
            .formatted(first));
    ArchivedImage image = read(gzip(pack(format))).getFirst();
    assertThat(image.names()).containsExactly("docker.io/library/app:1");
    assertThat(image.id()).isEqualTo("sha256:" + Sha256.hex(config("amd64", 2)));
    assertThat(image.layers()).hasSize(2);
    assertThat(directory.resolve("tmp")).isEmptyDirectory();

    put("real/layer.tar", "other content");
    assertThatThrownBy(() -> read(pack(format))).hasMessageContaining("layer 2 does not match");
  }

  @Test
  void selectsHostPlatformFromIndexAndRequiresName() throws IOException {
    String absent = "{\"digest\":\"sha256:" + "0".repeat(64) + "\",\"size\":1";
    String index =
        "{\"manifests\":[%s},%s},%s}]}".formatted(absent, manifest("arm64"), manifest("amd64"));
    put(
        "index.json",
        "{\"manifests\":[%s,\"annotations\":{\"org.opencontainers.image.ref.name\":\"v1\"}}]}"
            .formatted(blob("index.v1+json", index)));
    List<ArchivedImage> images = read(pack("pax"));
    assertThat(images.getFirst().id()).isEqualTo("sha256:" + Sha256.hex(config("amd64", 1)));
    assertThatThrownBy(() -> HostImageStore.assignNames(images, "-", List.of()))
        .hasMessageContaining("no name: give it one with --tag");
    assertThat(HostImageStore.assignNames(images, "app", List.of()).getFirst().names())
        .containsExactly("docker.io/library/app:latest");
  }

  @Test
  void refusesReservedAndConflictingNames() throws IOException {
    ArchivedImage pause = read(PAUSE).getFirst();
    ArchivedImage app = pause.withNames(List.of("example.org/app:1"));
    for (String name :
        List.of(
            ImageArchive.SANDBOX,
            ImageArchive.PAUSE,
            ImageArchive.KUBIA,
            "kontiki.invalid/loading:1")) {
      ArchivedImage named = pause.withNames(List.of(name));
      assertThatThrownBy(() -> HostImageStore.assignNames(List.of(named), "-", List.of()))
          .hasMessageContainingAll(name + " is reserved", "--tag");
      assertThatThrownBy(() -> HostImageStore.assignNames(List.of(app), "-", List.of(name)))
          .hasMessageContaining(name + " is reserved");
      assertThatThrownBy(() -> HostImageStore.assignNames(List.of(app, named), "-", List.of()))
          .hasMessageContaining(name + " is reserved");
    }
    assertThat(HostImageStore.assignNames(List.of(pause), "-", app.names())).containsExactly(app);

    ArchivedImage other =
        new ArchivedImage(
            app.names(), app.manifestType(), app.manifest(), app.layers().getFirst(), List.of());
    assertThatThrownBy(() -> HostImageStore.assignNames(List.of(app, other), "-", List.of()))
        .hasMessageContaining("two images named example.org/app:1");
  }

  @Test
  void rewritesSameImageUnderNewName() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ArchivedImage image = read(PAUSE).getFirst();
    try (FileChannel file = open(PAUSE)) {
      image.write("example.org/other:2", new TarFile(file), out, progress);
    }
    ArchivedImage copy = read(out.toByteArray()).getFirst();
    assertThat(image.names()).containsExactly(ImageArchive.PAUSE, ImageArchive.SANDBOX);
    assertThat(copy.names()).containsExactly("example.org/other:2");
    assertThat(copy.manifest()).isEqualTo(image.manifest());
  }

  @Test
  void explainsInvalidArchives() throws IOException {
    byte[] changed =
        new String(PAUSE, ISO_8859_1).replace("/pause\"]", "/false\"]").getBytes(ISO_8859_1);
    byte[] zipped = gzip(PAUSE);
    put("etc/passwd", "root");
    assertThatThrownBy(() -> read(changed)).hasMessageContaining("does not match its digest");
    assertThatThrownBy(() -> read(Arrays.copyOf(zipped, zipped.length - 4)))
        .hasMessageContaining("truncated");
    assertThatThrownBy(() -> read(ImageArchive.pause(Architecture.ARM64).tar()))
        .hasMessageContaining("is for linux/arm64, but this host is linux/amd64");
    assertThatThrownBy(() -> read("text\n".repeat(200).getBytes(UTF_8)))
        .hasMessageContaining("not a tar archive");
    assertThatThrownBy(() -> read(pack("gnu"))).hasMessageContaining("not 'docker export'");
  }

  @Test
  void everyTruncationIsReported() {
    for (int size = TarFile.BLOCK; size < PAUSE.length - TarFile.BLOCK; size += 128) {
      byte[] start = Arrays.copyOf(PAUSE, size);
      assertThatThrownBy(() -> read(start)).as("%d", size).hasMessageContaining("truncated");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"gnu", "pax"})
  void reportsTruncatedAndDamagedExtendedHeaders(String format) throws IOException {
    put("a".repeat(150), LAYER);
    byte[] whole = pack(format);
    int end = new String(whole, ISO_8859_1).indexOf(LAYER) + TarFile.BLOCK;
    for (int size = TarFile.BLOCK; size <= end; size += 128) {
      byte[] start = Arrays.copyOf(whole, size);
      assertThatThrownBy(() -> read(start)).as("%d", size).hasMessageContaining("truncated");
    }
    Random random = new Random(32);
    for (int round = 0; round < 500; round++) {
      byte[] damaged = whole.clone();
      damaged[random.nextInt(end)] = (byte) random.nextInt(256);
      assertThatThrownBy(() -> read(damaged)).isExactlyInstanceOf(IOException.class);
    }
  }

  @Test
  void limitsTheSizeOfExtendedHeaders() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (var tar = new TarArchiveOutputStream(bytes)) {
      for (String comment : List.of("short", "x".repeat(1 << 20))) {
        var entry = new TarArchiveEntry("file");
        entry.addPaxHeader("comment", comment);
        tar.putArchiveEntry(entry);
        tar.closeArchiveEntry();
      }
    }
    assertThatThrownBy(() -> read(bytes.toByteArray())).hasMessageContaining("damaged at byte");
  }

  @Test
  void corruptionIsRejectedOrHarmless() throws IOException {
    ArchivedImage intact = read(PAUSE).getFirst();
    Random random = new Random(31);
    int refused = 0;
    for (int round = 0; round < 1000; round++) {
      byte[] damaged = PAUSE.clone();
      for (int i = random.nextInt(3); i >= 0; i--) {
        damaged[random.nextInt(damaged.length)] = (byte) random.nextInt(256);
      }
      try {
        ArchivedImage image = read(damaged).getFirst();
        assertThat(image.blobs()).as("round %d", round).isEqualTo(intact.blobs());
      } catch (IOException expected) {
        assertThat(expected.getMessage()).doesNotContainPattern("\\p{C}");
        refused++;
      }
    }
    assertThat(refused).isBetween(100, 999);
  }

  @ParameterizedTest
  @CsvSource({
    "nginx, docker.io/library/nginx:latest",
    "index.docker.io/nginx:1, docker.io/library/nginx:1",
    "team/app, docker.io/team/app:latest",
    "localhost/app:1, localhost/app:1",
    "[fd00::1]:5000/a/b, [fd00::1]:5000/a/b:latest"
  })
  void expandsShortNames(String name, String full) {
    assertThat(TaggedImageName.normalize(name)).isEqualTo(full);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "App", "--force", "a b", "app:", "app@sha256:00", "../app"})
  void rejectsInvalidNames(String name) {
    assertThatThrownBy(() -> TaggedImageName.normalize(name))
        .hasMessageContaining("not a valid image name");
  }
}
