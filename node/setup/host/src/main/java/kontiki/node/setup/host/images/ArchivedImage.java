package kontiki.node.setup.host.images;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import kontiki.node.setup.host.system.ProgressBar;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Sha256;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/**
 * An image in an archive, for this host's architecture, whose blobs match their digests.
 *
 * @param names its full names; empty if the archive has none for it
 * @param manifest the text of its manifest
 */
record ArchivedImage(
    List<String> names, String manifestType, String manifest, Blob config, List<Blob> layers) {

  /** A blob in the archive, identified by its {@code sha256:} digest. */
  record Blob(String digest, TarFile.Entry entry) {
    String path() {
      return "blobs/" + digest.replace(':', '/');
    }
  }

  /** Returns the image ID, as the CRI reports it. */
  String id() {
    return config.digest();
  }

  List<Blob> blobs() {
    return Stream.concat(Stream.of(config), layers.stream()).distinct().toList();
  }

  long bytes() {
    return blobs().stream().mapToLong(blob -> blob.entry().size()).sum();
  }

  ArchivedImage withNames(List<String> newNames) {
    return new ArchivedImage(newNames, manifestType, manifest, config, layers);
  }

  /** Writes an OCI archive of only this image, under one name. */
  void write(String name, TarFile from, OutputStream out, ProgressBar progress) throws IOException {
    var buffer = new BufferedOutputStream(out, TarFile.BUFFER_BYTES);
    var tar = new TarArchiveOutputStream(buffer);
    // The plain format is limited to files of 8 GiB.
    tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_STAR);
    for (Blob blob : blobs()) {
      begin(tar, blob.path(), blob.entry().size());
      from.copy(blob.entry(), tar, progress);
      tar.closeArchiveEntry();
    }
    byte[] bytes = manifest.getBytes(StandardCharsets.UTF_8);
    String hex = Sha256.hex(bytes);
    JsonObject descriptor =
        JsonObject.of("mediaType", manifestType, "digest", "sha256:" + hex, "size", bytes.length)
            .put("annotations", JsonObject.of(ImageArchiveReader.NAME, name));
    write(tar, "blobs/sha256/" + hex, bytes);
    write(tar, "oci-layout", Json.write(JsonObject.of("imageLayoutVersion", "1.0.0")));
    // Written last, so that a truncated stream creates no image.
    write(
        tar,
        "index.json",
        Json.write(JsonObject.of("schemaVersion", 2, "manifests", JsonArray.of(descriptor))));
    tar.finish();
    buffer.flush();
  }

  private static void write(TarArchiveOutputStream tar, String name, byte[] content)
      throws IOException {
    begin(tar, name, content.length);
    tar.write(content);
    tar.closeArchiveEntry();
  }

  private static void begin(TarArchiveOutputStream tar, String name, long size) throws IOException {
    var entry = new TarArchiveEntry(name);
    entry.setSize(size);
    tar.putArchiveEntry(entry);
  }
}
