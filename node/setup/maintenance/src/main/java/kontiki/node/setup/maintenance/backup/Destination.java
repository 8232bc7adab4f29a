package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.pki.ca.TextFiles;
import org.jspecify.annotations.Nullable;

/**
 * Where backups are stored, and how to reach it. It has one restic repository for the cluster and
 * one for each node.
 *
 * @param location an absolute directory, or an S3 or SFTP location in restic's syntax
 * @param environment the credentials and proxy settings for S3
 * @param caPem the CA of an S3 server; empty for the host's CAs
 * @param workerEnvironment what other hosts get in place of the environment, if not empty
 */
public record Destination(
    String location,
    Map<String, String> environment,
    String caPem,
    Map<String, String> workerEnvironment) {
  private static final List<String> S3_KEYS = List.of("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY");

  /** Other variables could make restic run a program. */
  private static final Pattern VARIABLE =
      Pattern.compile(
          "(?:export +)?(AWS_(?:ACCESS_KEY_ID|SECRET_ACCESS_KEY|SESSION_TOKEN|DEFAULT_REGION)"
              + "|HTTPS?_PROXY|NO_PROXY) *= *"
              + "(?:([\"'])([ -~]*?)\\2|(?![\"'])([ -~]*?))(?:[ \\t]+#.*)?");

  private static final Pattern S3 = Pattern.compile("s3:https?://[\\w.:\\[\\]-]+/[^/\\s]\\S*");
  private static final Pattern SFTP =
      Pattern.compile(
          "sftp:(?://(?:\\w[\\w.-]*@)?[\\w\\[][\\w.:\\[\\]-]*/|(?:\\w[\\w.-]*@)?\\w[\\w.-]*:)\\S+");

  /** Throws IllegalArgumentException if the location is invalid or lacks its credentials. */
  public Destination {
    location = location.replaceFirst("(?<=[^/:])/+$", "");
    environment = Map.copyOf(environment);
    workerEnvironment = Map.copyOf(Objects.requireNonNullElse(workerEnvironment, Map.of()));
    boolean isS3 = S3.matcher(location).matches();
    if (!isS3 && !SFTP.matcher(location).matches() && !location.startsWith("/")) {
      // The text is not repeated, because it may contain a password.
      throw new IllegalArgumentException(
          "a destination is /DIRECTORY, s3:https://HOST/BUCKET[/PREFIX] or sftp:USER@HOST:/PATH");
    }
    if (!environment.keySet().stream().allMatch(name -> VARIABLE.matcher(name + "=").matches())) {
      throw new IllegalArgumentException("the destination has a variable that is not supported");
    }
    if (!workerEnvironment.isEmpty()) {
      if (!isS3) {
        throw new IllegalArgumentException("only S3 can have other credentials for workers");
      }
      var _ = new Destination(location, workerEnvironment, caPem);
    }
    // Without keys, restic would ask a cloud's metadata service for the host's own credentials.
    for (String key : isS3 ? S3_KEYS : List.<String>of()) {
      if (environment.getOrDefault(key, "").isEmpty()) {
        throw new IllegalArgumentException("S3 needs " + key + ": put it in a file for --env-file");
      }
    }
  }

  public Destination(String location, Map<String, String> environment, String caPem) {
    this(location, environment, caPem, Map.of());
  }

  /** Takes over the workers' credentials from the settings, if those are for the same location. */
  public Destination withWorkerKeysOf(@Nullable Destination configured) {
    return workerEnvironment.isEmpty() && configured != null && configured.location.equals(location)
        ? new Destination(location, environment, caPem, configured.workerEnvironment)
        : this;
  }

  /** Returns what a task for another host contains. */
  public Destination forWorkers() {
    return workerEnvironment.isEmpty() ? this : new Destination(location, workerEnvironment, caPem);
  }

  /** Returns whether an argument names a server rather than a path on this host. */
  public static boolean isRemote(String argument) {
    return argument.startsWith("s3:") || argument.startsWith("sftp:");
  }

  /** Reads lines of the form NAME=VALUE, with optional quotes, {@code export} and comments. */
  public static Map<String, String> readEnvironment(Path file) throws IOException {
    Map<String, String> variables = new TreeMap<>();
    List<String> lines = TextFiles.read(file).lines().map(String::strip).toList();
    for (int i = 0; i < lines.size(); i++) {
      Matcher variable = VARIABLE.matcher(lines.get(i));
      if (variable.matches()) {
        variables.put(
            variable.group(1), Objects.requireNonNullElse(variable.group(3), variable.group(4)));
      } else if (!lines.get(i).isEmpty() && !lines.get(i).startsWith("#")) {
        throw new IOException(
            "%s, line %d: expected NAME=VALUE, with AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN, AWS_DEFAULT_REGION, HTTP_PROXY, HTTPS_PROXY or NO_PROXY"
                .formatted(file, i + 1));
      }
    }
    return variables;
  }

  String clusterRepository() {
    return location + "/cluster";
  }

  String nodeRepository(String node) {
    return location + "/nodes/" + node;
  }

  @Override
  public String toString() {
    return location;
  }
}
