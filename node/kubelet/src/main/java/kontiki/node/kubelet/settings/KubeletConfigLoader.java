package kontiki.node.kubelet.settings;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.api.patch.MergePatch;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.yaml.Yaml;

/**
 * Loads a kubelet.config.k8s.io {@code KubeletConfiguration} and its drop-in files (docs: "Kubelet
 * Configuration Directory"). Drop-ins are the {@code .conf} files of a directory, merged in name
 * order; the last value of a field wins.
 */
final class KubeletConfigLoader {
  private static final String GROUP = "kubelet.config.k8s.io/";
  private static final String KIND = "KubeletConfiguration";

  private KubeletConfigLoader() {}

  /**
   * Returns the merged fields of all files.
   *
   * @throws IOException naming the invalid file
   */
  static JsonObject load(Optional<Path> file, Optional<Path> directory) throws IOException {
    List<Path> files = new ArrayList<>(file.stream().toList());
    if (directory.isPresent()) {
      try (DirectoryStream<Path> found = Files.newDirectoryStream(directory.get(), "*.conf")) {
        List<Path> dropIns = new ArrayList<>();
        found.forEach(dropIns::add);
        dropIns.stream().sorted().forEach(files::add);
      }
    }
    JsonObject all = new JsonObject();
    for (Path each : files) {
      all = MergePatch.apply(all, read(each));
    }
    return all;
  }

  /** Returns a warning for each drop-in that is not loaded because of its name. */
  static List<String> skippedFiles(Optional<Path> config, Path directory) {
    try (DirectoryStream<Path> found =
        Files.newDirectoryStream(directory, "[!.]*.{yaml,yml,json}")) {
      List<String> warnings = new ArrayList<>();
      for (Path file : found) {
        if (config.isEmpty() || !Files.isSameFile(file, config.get())) {
          warnings.add(file + " is not read: end its name with .conf");
        }
      }
      return warnings.stream().sorted().toList();
    } catch (IOException e) {
      return List.of("cannot list " + directory + ": " + e);
    }
  }

  private static JsonObject read(Path file) throws IOException {
    JsonObject fields;
    List<String> duplicates = new ArrayList<>();
    try {
      byte[] text = Files.readAllBytes(file);
      if (Yaml.parseAll(text, JsonLimits.REQUEST).isEmpty()) {
        throw new IOException(file + ": it is empty: add a " + KIND + ", or delete the file");
      }
      fields = Yaml.parseObject(text, JsonLimits.REQUEST, duplicates::add);
    } catch (TreeSyntaxException e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    }
    if (!duplicates.isEmpty()) {
      throw new IOException(file + ": " + String.join("; ", duplicates));
    }
    if (!(fields.remove("apiVersion") instanceof String version && version.startsWith(GROUP))
        || !KIND.equals(fields.remove("kind"))) {
      throw new IOException(
          file + ": must have apiVersion: " + GROUP + "v1beta1 and kind: " + KIND);
    }
    return fields;
  }
}
