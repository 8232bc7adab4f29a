package kontiki.node.setup.host.images;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.node.setup.host.images.ArchivedImage.Blob;
import kontiki.node.setup.host.system.ProgressBar;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * Finds and verifies the images in an OCI archive or the output of {@code docker save}. From a
 * multi-platform image it selects the given architecture. Each instance reads one archive, once.
 */
final class ImageArchiveReader {
  /** The annotation with an image's full name. */
  static final String NAME = "io.containerd.image.name";

  private static final String OCI = "application/vnd.oci.image.";
  private static final int MAX_JSON_BYTES = 4 << 20;
  private static final int MAX_MANIFESTS = 2000;
  private static final int MAX_DEPTH = 4;
  private static final Pattern NAMED_BY_DIGEST =
      Pattern.compile("(?:blobs/sha256/|sha256:)([0-9a-f]{64})|([0-9a-f]{64})\\.json");

  private final TarFile tar;
  private final String architecture;
  private final ProgressBar progress;
  private final Map<TarFile.Entry, String> digests = new HashMap<>();
  private final SortedSet<String> otherPlatforms = new TreeSet<>();
  private int manifestsRead;

  ImageArchiveReader(TarFile tar, String architecture, ProgressBar progress) {
    this.tar = tar;
    this.architecture = architecture;
    this.progress = progress;
  }

  /** Returns the images without duplicates, or throws if there are none. */
  List<ArchivedImage> images() throws IOException {
    List<ArchivedImage> found = new ArrayList<>();
    if (json("index.json") instanceof JsonObject index) {
      for (JsonObject descriptor : index.objects("manifests")) {
        ociImage(descriptor, 0).ifPresent(image -> found.add(image.withNames(names(descriptor))));
      }
    }
    if (found.isEmpty() && json("manifest.json") instanceof JsonArray manifests) {
      for (JsonObject manifest : manifests.objects()) {
        dockerImage(manifest).ifPresent(found::add);
      }
    }
    if (found.isEmpty()) {
      throw new IOException(
          otherPlatforms.isEmpty()
              ? "it contains no image: use 'docker save' (not 'docker export') or an OCI archive"
              : "the image is for %s, but this host is linux/%s: build or pull it with"
                      .formatted(String.join(", ", otherPlatforms), architecture)
                  + " --platform linux/"
                  + architecture);
    }
    Map<String, ArchivedImage> byId = new LinkedHashMap<>();
    found.forEach(image -> byId.merge(image.id(), image, ImageArchiveReader::withBothNames));
    return List.copyOf(byId.values());
  }

  /** Returns the platforms of the images that were skipped. */
  SortedSet<String> otherPlatforms() {
    return otherPlatforms;
  }

  private static ArchivedImage withBothNames(ArchivedImage one, ArchivedImage other) {
    return one.withNames(
        Stream.concat(one.names().stream(), other.names().stream()).distinct().toList());
  }

  /** Tools put either a whole name or only a tag into the OCI annotation. */
  private static List<String> names(JsonObject descriptor) {
    JsonObject annotations = descriptor.ensureObject("annotations");
    String reference = annotations.string("org.opencontainers.image.ref.name", "");
    String name = annotations.string(NAME, reference.matches(".*[/:].*") ? reference : "");
    return fullNames(List.of(name));
  }

  private static List<String> fullNames(List<String> names) {
    return names.stream()
        .map(name -> name.replaceFirst("(:[^/@]+)@.*", "$1"))
        .filter(TaggedImageName::isValid)
        .map(TaggedImageName::normalize)
        .toList();
  }

  private Optional<ArchivedImage> ociImage(JsonObject descriptor, int depth) throws IOException {
    JsonObject platform = descriptor.object("platform");
    if (platform != null && !matchesHostPlatform(platform)) {
      return Optional.empty();
    }
    if (depth > MAX_DEPTH || ++manifestsRead > MAX_MANIFESTS) {
      throw new IOException("it has too many manifests: save fewer images in one archive");
    }
    byte[] bytes = tar.read(blob(descriptor).entry(), MAX_JSON_BYTES);
    JsonObject manifest = object(bytes);
    if (manifest.has("manifests")) {
      return ofIndex(manifest, depth);
    }
    JsonObject configDescriptor = manifest.ensureObject("config");
    if (!configDescriptor.string("mediaType", "").matches(".*image\\.(config\\.)?v1\\+json")) {
      // A signature, a Helm chart or another artifact.
      return Optional.empty();
    }
    Blob config = blob(configDescriptor);
    JsonObject imageConfig = object(tar.read(config.entry(), MAX_JSON_BYTES));
    if (!matchesHostPlatform(imageConfig)) {
      return Optional.empty();
    }
    List<Blob> layers = new ArrayList<>();
    for (JsonObject layer : manifest.objects("layers")) {
      layers.add(blob(layer));
    }
    checkLayers(imageConfig, layers);
    String type = descriptor.string("mediaType", OCI + "manifest.v1+json");
    String text = new String(bytes, StandardCharsets.UTF_8);
    return Optional.of(new ArchivedImage(List.of(), type, text, config, layers));
  }

  /** Docker lists every platform of an image, but saves only those that it has pulled. */
  private Optional<ArchivedImage> ofIndex(JsonObject index, int depth) throws IOException {
    for (JsonObject descriptor : index.objects("manifests")) {
      Optional<ArchivedImage> image =
          tar.find(path(descriptor)).isPresent()
              ? ociImage(descriptor, depth + 1)
              : Optional.empty();
      if (image.isPresent()) {
        return image;
      }
    }
    return Optional.empty();
  }

  private Optional<ArchivedImage> dockerImage(JsonObject entry) throws IOException {
    Blob config = blob(entry.string("Config", "the image's configuration"));
    JsonObject imageConfig = object(tar.read(config.entry(), MAX_JSON_BYTES));
    if (!matchesHostPlatform(imageConfig)) {
      return Optional.empty();
    }
    List<Blob> layers = new ArrayList<>();
    JsonArray descriptors = JsonArray.of();
    for (String path : entry.strings("Layers")) {
      Blob layer = blob(path);
      layers.add(layer);
      descriptors.add(descriptor("layer.v1.tar" + compression(layer), layer));
    }
    checkLayers(imageConfig, layers);
    String type = OCI + "manifest.v1+json";
    JsonObject manifest =
        JsonObject.of("schemaVersion", 2, "mediaType", type)
            .put("config", descriptor("config.v1+json", config))
            .put("layers", descriptors);
    List<String> names = fullNames(entry.strings("RepoTags"));
    return Optional.of(new ArchivedImage(names, type, Json.writeText(manifest), config, layers));
  }

  private static JsonObject descriptor(String type, Blob blob) {
    return JsonObject.of(
        "mediaType", OCI + type, "digest", blob.digest(), "size", blob.entry().size());
  }

  /** containerd checks the content of compressed layers as it unpacks them. */
  private void checkLayers(JsonObject imageConfig, List<Blob> layers) throws IOException {
    List<String> expected = imageConfig.ensureObject("rootfs").strings("diff_ids");
    if (expected.size() != layers.size()) {
      throw new IOException(
          "the image needs %d layers, but the archive has %d: save it again"
              .formatted(expected.size(), layers.size()));
    }
    for (int i = 0; i < layers.size(); i++) {
      Blob layer = layers.get(i);
      if (compression(layer).isEmpty() && !layer.digest().equals(expected.get(i))) {
        throw wrongDigest("layer " + (i + 1));
      }
    }
  }

  private String compression(Blob layer) throws IOException {
    TarFile.Entry start =
        new TarFile.Entry(layer.entry().offset(), Math.min(Integer.BYTES, layer.entry().size()));
    String magic = HexFormat.of().formatHex(tar.read(start, Integer.BYTES));
    return magic.startsWith("1f8b08") ? "+gzip" : magic.equals("28b52ffd") ? "+zstd" : "";
  }

  private boolean matchesHostPlatform(JsonObject platform) {
    String found = platform.string("os", "") + "/" + platform.string("architecture", "");
    boolean matches = found.equals("linux/" + architecture);
    // Build attestations have the platform "unknown".
    if (!matches && found.matches("(?!unknown)\\w{1,20}/\\w{1,20}")) {
      otherPlatforms.add(found);
    }
    return matches;
  }

  private static String path(JsonObject descriptor) throws IOException {
    String digest = descriptor.string("digest", "");
    if (!digest.matches("sha256:[0-9a-f]{64}")) {
      throw new IOException("'" + TaggedImageName.printable(digest) + "' is not a SHA-256 digest");
    }
    return "blobs/" + digest.replace(':', '/');
  }

  private Blob blob(JsonObject descriptor) throws IOException {
    Blob blob = blob(path(descriptor));
    if (blob.entry().size() != descriptor.integer("size", -1)) {
      throw new IOException("the archive is damaged: " + blob.path() + " has the wrong size");
    }
    return blob;
  }

  private Blob blob(String path) throws IOException {
    String shown = TaggedImageName.printable(path);
    TarFile.Entry entry =
        tar.find(path)
            .orElseThrow(() ->
                new IOException(
                    "the archive is incomplete: it lacks " + shown + "; save it again"));
    String digest = digests.get(entry);
    if (digest == null) {
      digest = digest(entry);
      digests.put(entry, digest);
    }
    Matcher named = NAMED_BY_DIGEST.matcher(path);
    if (named.matches() && !digest.equals(named.replaceFirst("sha256:$1$2"))) {
      throw wrongDigest(shown);
    }
    return new Blob(digest, entry);
  }

  private String digest(TarFile.Entry entry) throws IOException {
    try {
      MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
      tar.copy(entry, new DigestOutputStream(OutputStream.nullOutputStream(), sha256), progress);
      return "sha256:" + HexFormat.of().formatHex(sha256.digest());
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every JDK has SHA-256", impossible);
    }
  }

  private static IOException wrongDigest(String what) {
    return new IOException(
        "the archive is damaged: " + what + " does not match its digest; save or copy it again");
  }

  private @Nullable Object json(String name) throws IOException {
    Optional<TarFile.Entry> entry = tar.find(name);
    return entry.isEmpty() ? null : parse(tar.read(entry.get(), MAX_JSON_BYTES));
  }

  private static JsonObject object(byte[] bytes) throws IOException {
    return parse(bytes) instanceof JsonObject object ? object : JsonObject.of();
  }

  private static @Nullable Object parse(byte[] bytes) throws IOException {
    try {
      return Json.parse(bytes);
    } catch (TreeSyntaxException malformed) {
      throw new IOException("the archive is damaged: its metadata is not valid JSON", malformed);
    }
  }
}
