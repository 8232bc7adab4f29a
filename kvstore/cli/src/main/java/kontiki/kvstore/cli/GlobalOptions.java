package kontiki.kvstore.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import kontiki.base.cli.ClusterNames;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;

/** The flags shared by all commands, with etcdctl's names and environment variables. */
public final class GlobalOptions {
  private final Supplier<@Nullable List<String>> endpoints;
  private final Supplier<@Nullable Path> cacert;
  private final Supplier<@Nullable Path> cert;
  private final Supplier<@Nullable Path> key;
  private final Supplier<Boolean> insecureTransport;
  private final Supplier<Boolean> skipTlsVerify;
  private final Supplier<@Nullable Path> dataDirectory;
  private final Supplier<@Nullable String> clusterName;
  private final Supplier<Duration> dialTimeout;
  private final Supplier<Duration> commandTimeout;
  private final Supplier<String> format;
  private final Supplier<Boolean> hex;
  private final Supplier<@Nullable String> token;
  private final Supplier<@Nullable String> user;
  private final Supplier<@Nullable String> password;
  private final InputStream in;
  private @Nullable UserCredentials credentials;
  private boolean credentialsRead;
  private ClusterNames.@Nullable Locator clusters;

  /** A missing password is read from {@code in} when there is no terminal. */
  GlobalOptions(CommandSpecBuilder builder, InputStream in) {
    this.in = in;
    endpoints =
        builder.inheritedOption(
            OptionSpec.builder("--endpoints")
                .type(List.class)
                .auxiliaryTypes(String.class)
                .splitRegex(",")
                .paramLabel("HOST:PORT")
                .defaultValue("${env:ETCDCTL_ENDPOINTS}"),
            "The members to connect to (ETCDCTL_ENDPOINTS; default: 127.0.0.1:2379, or the port of"
                + " a named cluster).");
    cacert =
        builder.inheritedOption(
            fileOption("--cacert", "${env:ETCDCTL_CACERT}"),
            "CA bundle for verifying server certificates (ETCDCTL_CACERT).");
    cert =
        builder.inheritedOption(
            fileOption("--cert", "${env:ETCDCTL_CERT}"), "Client certificate (ETCDCTL_CERT).");
    key =
        builder.inheritedOption(
            fileOption("--key", "${env:ETCDCTL_KEY}"), "Client key (ETCDCTL_KEY).");
    insecureTransport =
        builder.inheritedOption(
            booleanOption("--insecure-transport", "${env:ETCDCTL_INSECURE_TRANSPORT:-true}"),
            "Set to false to use TLS even if no certificate is given"
                + " (ETCDCTL_INSECURE_TRANSPORT).");
    skipTlsVerify =
        builder.inheritedOption(
            booleanOption(
                "--insecure-skip-tls-verify", "${env:ETCDCTL_INSECURE_SKIP_TLS_VERIFY:-false}"),
            "Skip server certificate verification. Insecure: allows eavesdropping and impersonation"
                + " (ETCDCTL_INSECURE_SKIP_TLS_VERIFY).");
    dataDirectory =
        builder.inheritedOption(
            fileOption("--data-dir", "${env:KONTIKI_DATA_DIR}").paramLabel("DIR"),
            "Data directory of the local cluster, whose certificates are used if none are given"
                + " (default: /var/lib/kontiki).");
    clusterName =
        builder.inheritedOption(
            OptionSpec.builder(ClusterNames.FLAG)
                .type(String.class)
                .paramLabel("NAME")
                .converters(new ClusterNames.Converter()),
            ClusterNames.HELP);
    dialTimeout =
        builder.inheritedOption(
            durationOption("--dial-timeout", "${env:ETCDCTL_DIAL_TIMEOUT:-2s}"),
            "How long to wait for a connection (ETCDCTL_DIAL_TIMEOUT; default: 2s).");
    commandTimeout =
        builder.inheritedOption(
            durationOption("--command-timeout", "${env:ETCDCTL_COMMAND_TIMEOUT:-5s}"),
            "How long to wait for a response (ETCDCTL_COMMAND_TIMEOUT; default: 5s).");
    format =
        builder.inheritedOption(
            OptionSpec.builder("-w", "--write-out")
                .type(String.class)
                .paramLabel("FORMAT")
                .defaultValue("${env:ETCDCTL_WRITE_OUT:-simple}"),
            "Output format: simple, fields, json, table or protobuf (ETCDCTL_WRITE_OUT).");
    hex =
        builder.inheritedOption(
            OptionSpec.builder("--hex")
                .type(boolean.class)
                .defaultValue("${env:ETCDCTL_HEX:-false}"),
            "Print keys and values as hexadecimal.");
    user =
        builder.inheritedOption(
            stringOption("--user", "NAME[:PASSWORD]", "${env:ETCDCTL_USER}"),
            "User to authenticate as. A missing password is prompted for, or read as one line from"
                + " standard input (ETCDCTL_USER).");
    password =
        builder.inheritedOption(
            stringOption("--password", "PASSWORD", "${env:ETCDCTL_PASSWORD}"),
            "The user's password. Visible in the process list (ETCDCTL_PASSWORD).");
    token =
        builder.inheritedOption(
            stringOption("--auth-jwt-token", "TOKEN", "${env:ETCDCTL_AUTH_JWT_TOKEN}"),
            "JWT to authenticate with, instead of --user (ETCDCTL_AUTH_JWT_TOKEN).");
  }

  private static OptionSpec.Builder fileOption(String name, String value) {
    return OptionSpec.builder(name).type(Path.class).paramLabel("FILE").defaultValue(value);
  }

  private static OptionSpec.Builder booleanOption(String name, String value) {
    return OptionSpec.builder(name)
        .type(boolean.class)
        .arity("0..1")
        .fallbackValue("true")
        .paramLabel("true|false")
        .defaultValue(value);
  }

  private static OptionSpec.Builder stringOption(String name, String label, String value) {
    return OptionSpec.builder(name).type(String.class).paramLabel(label).defaultValue(value);
  }

  private static OptionSpec.Builder durationOption(String name, String value) {
    return OptionSpec.builder(name)
        .type(Duration.class)
        .paramLabel("TIME")
        .converters(new DurationConverter())
        .defaultValue(value);
  }

  /** Returns the credentials, or null if no user is set. Prompts for the password at most once. */
  public @Nullable UserCredentials credentials() {
    if (!credentialsRead) {
      credentialsRead = true;
      credentials = UserCredentials.of(user.get(), password.get(), "Password: ", in);
    }
    return credentials;
  }

  public List<String> endpoints() {
    List<String> given = endpoints.get();
    if (given != null) {
      if (clusterName.get() != null) {
        var _ = dataDirectory(); // rejects an unknown name
      }
      return given;
    }
    // Written by 'kontiki up --cluster-name'.
    Path file = dataDirectory().resolve("etcd-endpoint");
    try {
      return List.of(Files.exists(file) ? Files.readString(file).strip() : "127.0.0.1:2379");
    } catch (IOException e) {
      throw KvCommandException.badArguments(
          "cannot read " + file + ": try sudo, or pass --endpoints");
    }
  }

  /**
   * Endpoints may select members of a named cluster, as long as that cluster's CA verifies them.
   */
  private void checkEndpointsAreVerified() {
    List<String> given = endpoints.get();
    if (given != null
        && (cacert() != null
            || cert() != null
            || skipsTlsVerify()
            || given.stream().anyMatch(endpoint -> endpoint.strip().startsWith("http://")))) {
      throw KvCommandException.badArguments(
          "--cluster-name and the endpoints "
              + String.join(",", given)
              + " may be different clusters: omit --cluster-name, or omit --endpoints and unset"
              + " ETCDCTL_ENDPOINTS");
    }
  }

  /** Returns the token of --auth-jwt-token, or an empty string. */
  String token() {
    String given = token.get();
    if (given == null || given.isEmpty()) {
      return "";
    }
    if (!given.matches("\\p{Graph}+")) {
      throw KvCommandException.badArguments(
          "--auth-jwt-token must be one word of printable ASCII characters");
    }
    return given;
  }

  /** Returns whether to use TLS even if no certificate files are given. */
  boolean isTls() {
    return !insecureTransport.get();
  }

  boolean skipsTlsVerify() {
    return skipTlsVerify.get();
  }

  @Nullable Path cacert() {
    return cacert.get();
  }

  @Nullable Path cert() {
    return cert.get();
  }

  @Nullable Path key() {
    return key.get();
  }

  void setClusters(ClusterNames.Locator locator) {
    clusters = locator;
  }

  /** Returns the data directory that the flags select, or else the default cluster's. */
  public Path dataDirectory() {
    Path given = dataDirectory.get();
    if (given != null && given.toString().isBlank()) {
      throw KvCommandException.badArguments(
          "--data-dir or KONTIKI_DATA_DIR is empty: name a directory, or omit it");
    }
    String name = clusterName.get();
    if (name == null) {
      return given == null ? Path.of("/var/lib/kontiki") : given;
    }
    checkEndpointsAreVerified();
    if (clusters == null) {
      throw KvCommandException.badArguments(
          "this program cannot find the cluster " + name + ": use --data-dir");
    }
    try {
      return clusters.dataDirectory(name, given);
    } catch (IOException unknown) {
      throw KvCommandException.badArguments(String.valueOf(unknown.getMessage()));
    }
  }

  Duration dialTimeout() {
    return dialTimeout.get();
  }

  Duration commandTimeout() {
    return commandTimeout.get();
  }

  public String format() {
    return format.get();
  }

  boolean hex() {
    return hex.get();
  }
}
