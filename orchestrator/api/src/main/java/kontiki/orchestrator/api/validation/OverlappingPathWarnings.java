package kontiki.orchestrator.api.validation;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.Json;

/**
 * Warns about two files of a volume that have the same path, or of which one is below the other. An
 * instance checks one volume on one thread.
 */
final class OverlappingPathWarnings {
  /** Bounds the comparisons, whose number is quadratic in the number of files. */
  private static final int MAX_FILES_COMPARED = 256;

  private static final int MAX_WARNINGS = 64;

  /**
   * @param source the source in a projected volume, or empty
   */
  private record VolumeFile(String path, String source) {
    boolean contains(VolumeFile other) {
      return other.path.startsWith(path)
          && (other.path.length() == path.length() || other.path.charAt(path.length()) == '/');
    }

    @Override
    public String toString() {
      return Json.writeText(path) + (source.isEmpty() ? "" : " (" + source + ")");
    }
  }

  private final String volume;
  private final List<String> warnings;
  private final List<VolumeFile> files = new ArrayList<>();

  private OverlappingPathWarnings(ValidatedObjectView volume, String type, List<String> warnings) {
    this.volume = "volume " + Json.writeText(volume.string("name")) + " (" + type + ")";
    this.warnings = warnings;
  }

  static void add(ValidatedObjectView spec, List<String> warnings) {
    for (ValidatedObjectView volume : spec.children("volumes")) {
      for (String type : List.of("configMap", "secret", "downwardAPI")) {
        if (volume.has(type)) {
          ValidatedObjectView source = volume.child(type);
          new OverlappingPathWarnings(volume, describe(type, source), warnings)
              .addItems(source, "");
        }
      }
      if (volume.has("projected")) {
        OverlappingPathWarnings projected =
            new OverlappingPathWarnings(volume, "Projected", warnings);
        volume.child("projected").children("sources").forEach(projected::addProjection);
      }
    }
  }

  /** Returns the type of a source, followed by the name of the object that it refers to, if any. */
  private static String describe(String type, ValidatedObjectView source) {
    String name = source.string("name") + source.string("secretName") + source.string("signerName");
    return Character.toUpperCase(type.charAt(0))
        + type.substring(1)
        + (name.isEmpty() ? "" : " " + Json.writeText(name));
  }

  private void addProjection(ValidatedObjectView projection) {
    if (projection.isEmpty()) {
      warnings.add(volume + " has no sources provided");
    }
    for (String type : projection.fields().keys()) {
      ValidatedObjectView source = projection.child(type);
      addItems(source, describe(type, source));
      addFile(source.string("path"), describe(type, source));
    }
  }

  private void addItems(ValidatedObjectView source, String description) {
    source.children("items").forEach(item -> addFile(item.string("path"), description));
  }

  private void addFile(String path, String source) {
    int end = path.length();
    while (end > 0 && path.charAt(end - 1) == '/') {
      end--;
    }
    if (end == 0 || files.size() == MAX_FILES_COMPARED) {
      return;
    }
    VolumeFile file = new VolumeFile(path.substring(0, end), source);
    for (VolumeFile other : files) {
      if ((file.contains(other) || other.contains(file)) && warnings.size() < MAX_WARNINGS) {
        warnings.add(volume + ": overlapping paths: " + file + " with " + other);
      }
    }
    files.add(file);
  }
}
