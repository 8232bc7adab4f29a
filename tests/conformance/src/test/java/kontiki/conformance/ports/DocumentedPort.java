package kontiki.conformance.ports;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import kontiki.pki.ca.CertificateSet;

/**
 * A row of the port table in docs/security.md.
 *
 * @param sets the certificate sets that the port accepts
 * @param anyName whether any certificate signed by the CA is authorized
 * @param authenticatedPaths the paths served to any certificate signed by the CA
 * @param publicPaths the paths served to every client
 * @param isPlaintext whether the port serves without TLS
 */
record DocumentedPort(
    Set<CertificateSet> sets,
    boolean anyName,
    Set<String> authenticatedPaths,
    Set<String> publicPaths,
    boolean isPlaintext) {
  private static final Path PAGE =
      Path.of(System.getProperty("kontiki.root"), "docs", "security.md");
  private static final Pattern CODE = Pattern.compile("`([^`]+)`");

  /** Returns the rows, keyed by port, or by program for an ephemeral port. */
  static Map<String, DocumentedPort> all() throws IOException {
    String page = Files.readString(PAGE);
    String table = page.substring(page.indexOf("| port | who listens |"));
    Map<String, DocumentedPort> rows = new LinkedHashMap<>();
    for (String line : table.lines().skip(2).takeWhile(row -> row.startsWith("|")).toList()) {
      String[] cells = line.split("\\|");
      Set<String> named = code(cells[3]);
      Set<CertificateSet> sets = EnumSet.noneOf(CertificateSet.class);
      Arrays.stream(CertificateSet.values())
          .filter(set -> named.contains(set.directory()))
          .forEach(sets::add);
      DocumentedPort row =
          new DocumentedPort(
              sets,
              cells[3].contains("`, any name"),
              named,
              code(cells[4]),
              cells[3].contains("no TLS"));
      code(cells[1]).forEach(port -> rows.put(port, row));
    }
    return rows;
  }

  private static Set<String> code(String cell) {
    return CODE.matcher(cell)
        .results()
        .map((MatchResult found) -> found.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns one line for each response that differs from the documentation. */
  List<String> differences(Map<String, Set<String>> responses) {
    List<String> differences = new ArrayList<>();
    responses.forEach((certificate, responded) -> {
      if (!permits(certificate, responded)) {
        differences.add("it answers to " + certificate + ": " + responded);
      }
    });
    for (CertificateSet set : sets) {
      if (responses.getOrDefault(TestClientCertificates.Kind.RIGHT.of(set), Set.of()).isEmpty()) {
        differences.add("it does not answer to " + TestClientCertificates.Kind.RIGHT.of(set));
      }
    }
    return differences;
  }

  /** Returns whether the documentation allows the access that a certificate got. */
  boolean permits(String certificate, Set<String> responded) {
    if (responded.isEmpty() || (certificate.equals(PortProber.PLAINTEXT) && isPlaintext)) {
      return true;
    }
    for (CertificateSet set : sets) {
      if (certificate.equals(TestClientCertificates.Kind.RIGHT.of(set))) {
        return true;
      }
      if (certificate.equals(TestClientCertificates.Kind.MISNAMED.of(set))) {
        return anyName
            || responded.stream()
                .allMatch(path -> authenticatedPaths.contains(path) || publicPaths.contains(path));
      }
    }
    return certificate.equals(PortProber.NO_CERTIFICATE) && publicPaths.containsAll(responded);
  }
}
