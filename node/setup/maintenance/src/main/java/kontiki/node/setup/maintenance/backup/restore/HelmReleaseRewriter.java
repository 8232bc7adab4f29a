package kontiki.node.setup.maintenance.backup.restore;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import kontiki.node.setup.maintenance.backup.restore.StoredObjects.Stored;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.yaml.Yaml;

/**
 * Makes the record of a Helm release describe the copy of its namespace. Helm deletes and upgrades
 * whatever that record names, and a rollback creates it. The record therefore keeps only what the
 * {@link CopyRules} let the copy have without a permission. Pure.
 */
record HelmReleaseRewriter(NamespaceRenamer renamer) {
  private static final String KEY = "release";
  private static final int MAX_BYTES = 32 << 20;

  /** Helm keeps a release in a Secret, or with the driver {@code configmap} in a ConfigMap. */
  static boolean isRelease(Stored stored) {
    JsonObject object = stored.object();
    return (stored.resource().equals("secrets") || stored.resource().equals("configmaps"))
        && object.stringOrEmpty("metadata", "labels", "owner").equals("helm")
        && object.stringAt("data", KEY) != null;
  }

  /**
   * Changes a Secret or a ConfigMap in place.
   *
   * @throws IOException if it is not in Helm's format, and so must be left out
   */
  void rewrite(JsonObject object) throws IOException {
    boolean isSecret = object.string("kind", "").equals("Secret");
    try {
      byte[] stored = object.stringOrEmpty("data", KEY).getBytes(StandardCharsets.US_ASCII);
      byte[] encoded = isSecret ? Base64.getDecoder().decode(stored) : stored;
      JsonObject release = decompress(Base64.getDecoder().decode(encoded));
      release.put("namespace", renamer.target());
      release.put("manifest", rewriteManifest(release.string("manifest", "")));
      release
          .objects("hooks")
          .forEach(hook -> hook.put("manifest", rewriteManifest(hook.string("manifest", ""))));
      release
          .ensureList("hooks")
          .removeIf(
              hook -> hook instanceof JsonObject each && each.string("manifest", "").isEmpty());
      // An upgrade can reuse the values.
      renamer.rename(release.objectOrEmpty("config"));
      byte[] rewritten = Base64.getEncoder().encode(compress(release));
      byte[] value = isSecret ? Base64.getEncoder().encode(rewritten) : rewritten;
      object.ensureObject("data").put(KEY, new String(value, StandardCharsets.US_ASCII));
    } catch (IllegalArgumentException | TreeSyntaxException malformed) {
      // The parser's message could quote a Secret.
      throw new IOException("it is not in Helm's format");
    }
  }

  private String rewriteManifest(String manifest) {
    StringBuilder kept = new StringBuilder();
    for (String document : manifest.split("(?m)^---[ \\t]*", -1)) {
      for (Object parsed :
          Yaml.parseAll(document.getBytes(StandardCharsets.UTF_8), JsonLimits.REQUEST)) {
        if (parsed instanceof JsonObject object) {
          copyOf(object).ifPresent(copy -> kept.append("---\n").append(Yaml.write(copy)));
        }
      }
    }
    return kept.toString();
  }

  private Optional<JsonObject> copyOf(JsonObject object) {
    ResourceType type =
        ResourceCatalog.builtin()
            .byKind(object.string("apiVersion", ""), object.string("kind", ""));
    String namespace = object.stringOrEmpty("metadata", "namespace");
    if (type == null
        || !(namespace.isEmpty() || namespace.equals(renamer.source()))
        || CopyRules.reasonToHold(type.groupResource(), object).isPresent()) {
      return Optional.empty();
    }
    renamer.rename(object);
    return Optional.of(
        CopyRules.reduce(type.groupResource(), CopyRules.detach(type.groupResource(), object)));
  }

  private static JsonObject decompress(byte[] bytes) throws IOException {
    boolean isGzip = bytes.length > 3 && bytes[0] == 0x1f && bytes[1] == (byte) 0x8b;
    InputStream plain = new ByteArrayInputStream(bytes);
    try (InputStream in = isGzip ? new GZIPInputStream(plain) : plain) {
      byte[] json = in.readNBytes(MAX_BYTES + 1);
      if (json.length > MAX_BYTES) {
        throw new IOException("it has more than " + (MAX_BYTES >> 20) + " MiB");
      }
      return Json.parseObject(json, JsonLimits.TRUSTED);
    }
  }

  private static byte[] compress(JsonObject release) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      out.write(Json.write(release));
    }
    return bytes.toByteArray();
  }
}
