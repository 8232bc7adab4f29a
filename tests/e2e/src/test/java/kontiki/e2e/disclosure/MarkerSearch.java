package kontiki.e2e.disclosure;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Finds markers in text, also if they are encoded or have lost one end. Not thread-safe. */
public final class MarkerSearch {
  /** This much of a marker's start or end is a match. No encoding of it is shorter. */
  private static final int PART_LENGTH = 10;

  private static final int CONTEXT_CHARS = 150;

  private record Form(String owner, String text) {}

  private final Map<String, List<Form>> formsByPrefix = new HashMap<>();

  public void add(String owner, String marker) {
    for (int start : List.of(0, marker.length() - PART_LENGTH)) {
      for (String encoded : encodings(marker.substring(start, start + PART_LENGTH))) {
        String text = encoded.toLowerCase(Locale.ROOT);
        formsByPrefix
            .computeIfAbsent(text.substring(0, PART_LENGTH), _ -> new ArrayList<>())
            .add(new Form(owner, text));
      }
    }
  }

  private static List<String> encodings(String text) {
    byte[] bytes = text.getBytes(ISO_8859_1);
    List<String> forms = new ArrayList<>(List.of(text));
    for (String prefix : List.of("", "%", "\\x", "\\u00")) {
      forms.add(HexFormat.of().withPrefix(prefix).formatHex(bytes));
    }
    // How Go and Java print an array of bytes.
    for (String separator : List.of(" ", ", ")) {
      forms.add(text.chars().mapToObj(Integer::toString).collect(Collectors.joining(separator)));
    }
    for (int offset = 0; offset < 3; offset++) {
      byte[] shifted = (" ".repeat(offset) + text).getBytes(ISO_8859_1);
      for (Base64.Encoder encoder : List.of(Base64.getEncoder(), Base64.getUrlEncoder())) {
        // The characters at both ends also depend on the neighboring bytes.
        forms.add(
            encoder
                .encodeToString(shifted)
                .substring(Math.ceilDiv(offset * 8, 6), shifted.length * 8 / 6));
      }
    }
    return forms;
  }

  /** Returns the text before the first match of each owner's marker. */
  public Map<String, String> find(String text) {
    String lower = text.toLowerCase(Locale.ROOT);
    Map<String, String> found = new TreeMap<>();
    for (int i = 0; i + PART_LENGTH <= lower.length(); i++) {
      for (Form form : formsByPrefix.getOrDefault(lower.substring(i, i + PART_LENGTH), List.of())) {
        if (lower.startsWith(form.text(), i)) {
          found.putIfAbsent(
              form.owner(),
              lower.substring(Math.max(0, i - CONTEXT_CHARS), i + form.text().length()));
        }
      }
    }
    return found;
  }

  /** Returns a file's text by its name, or the texts in it if it is a ZIP or gzip archive. */
  static Map<String, String> unpack(String name, byte[] content) {
    String text = new String(content, ISO_8859_1);
    try (var in = new ByteArrayInputStream(content)) {
      if (text.startsWith("\037\213")) {
        return unpack(name, new GZIPInputStream(in).readAllBytes());
      }
      if (!text.startsWith("PK\3\4")) {
        return Map.of(name, text);
      }
      Map<String, String> files = new TreeMap<>();
      var zip = new ZipInputStream(in);
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        files.putAll(unpack(name + " " + entry.getName(), zip.readAllBytes()));
      }
      return files;
    } catch (IOException e) {
      throw new UncheckedIOException(name, e);
    }
  }
}
