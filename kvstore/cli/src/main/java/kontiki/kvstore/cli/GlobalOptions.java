package kontiki.kvstore.cli;

import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.OptionSpec;

/** The flags shared by all commands, with etcdctl's names and environment variables. */
final class GlobalOptions {
  private final Supplier<List<String>> endpoints;
  private final Supplier<@Nullable Path> cacert;
  private final Supplier<@Nullable Path> cert;
  private final Supplier<@Nullable Path> key;
  private final Supplier<Boolean> plain;
  private final Supplier<Boolean> unverified;
  private final Supplier<Path> dataDirectory;
  private final Supplier<Duration> dialTimeout;
  private final Supplier<Duration> commandTimeout;
  private final Supplier<String> format;
  private final Supplier<Boolean> hex;
  private final Supplier<@Nullable String> user;
  private final Supplier<@Nullable String> password;
  private InputStream in = InputStream.nullInputStream();
  private @Nullable Login login;
  private boolean loginRead;

  GlobalOptions(Words words) {
    endpoints =
        words.shared(
            OptionSpec.builder("--endpoints")
                .type(List.class)
                .auxiliaryTypes(String.class)
                .splitRegex(",")
                .paramLabel("HOST:PORT")
                .defaultValue("${env:ETCDCTL_ENDPOINTS:-127.0.0.1:2379}"),
            "The members to connect to (ETCDCTL_ENDPOINTS; default: 127.0.0.1:2379).");
    cacert =
        words.shared(
            file("--cacert", "${env:ETCDCTL_CACERT}"),
            "CA bundle for verifying server certificates (ETCDCTL_CACERT).");
    cert =
        words.shared(file("--cert", "${env:ETCDCTL_CERT}"), "Client certificate (ETCDCTL_CERT).");
    key = words.shared(file("--key", "${env:ETCDCTL_KEY}"), "Client key (ETCDCTL_KEY).");
    plain =
        words.shared(
            yes("--insecure-transport", "${env:ETCDCTL_INSECURE_TRANSPORT:-true}"),
            "Set to false to use TLS even if no certificate is given"
                + " (ETCDCTL_INSECURE_TRANSPORT).");
    unverified =
        words.shared(
            yes("--insecure-skip-tls-verify", "${env:ETCDCTL_INSECURE_SKIP_TLS_VERIFY:-false}"),
            "Skip server certificate verification. Insecure: allows eavesdropping and impersonation"
                + " (ETCDCTL_INSECURE_SKIP_TLS_VERIFY).");
    dataDirectory =
        words.shared(
            file("--data-dir", "${env:KONTIKI_DATA_DIR:-/var/lib/kontiki}").paramLabel("DIR"),
            "Data directory of the local cluster, whose certificates are used if none are given"
                + " (default: /var/lib/kontiki).");
    dialTimeout =
        words.shared(
            time("--dial-timeout", "${env:ETCDCTL_DIAL_TIMEOUT:-2s}"),
            "How long to wait for a connection (ETCDCTL_DIAL_TIMEOUT; default: 2s).");
    commandTimeout =
        words.shared(
            time("--command-timeout", "${env:ETCDCTL_COMMAND_TIMEOUT:-5s}"),
            "How long to wait for a response (ETCDCTL_COMMAND_TIMEOUT; default: 5s).");
    format =
        words.shared(
            OptionSpec.builder("-w", "--write-out")
                .type(String.class)
                .paramLabel("FORMAT")
                .defaultValue("${env:ETCDCTL_WRITE_OUT:-simple}"),
            "Output format: simple, fields, json, table or protobuf (ETCDCTL_WRITE_OUT).");
    hex =
        words.shared(
            OptionSpec.builder("--hex")
                .type(boolean.class)
                .defaultValue("${env:ETCDCTL_HEX:-false}"),
            "Print keys and values as hexadecimal.");
    user =
        words.shared(
            text("--user", "NAME[:PASSWORD]", "${env:ETCDCTL_USER}"),
            "User to authenticate as. A missing password is prompted for, or read as one line from"
                + " standard input (ETCDCTL_USER).");
    password =
        words.shared(
            text("--password", "PASSWORD", "${env:ETCDCTL_PASSWORD}"),
            "The user's password. Visible in the process list (ETCDCTL_PASSWORD).");
  }

  private static OptionSpec.Builder file(String name, String value) {
    return OptionSpec.builder(name).type(Path.class).paramLabel("FILE").defaultValue(value);
  }

  private static OptionSpec.Builder yes(String name, String value) {
    return OptionSpec.builder(name)
        .type(boolean.class)
        .arity("0..1")
        .fallbackValue("true")
        .paramLabel("true|false")
        .defaultValue(value);
  }

  private static OptionSpec.Builder text(String name, String label, String value) {
    return OptionSpec.builder(name).type(String.class).paramLabel(label).defaultValue(value);
  }

  private static OptionSpec.Builder time(String name, String value) {
    return OptionSpec.builder(name)
        .type(Duration.class)
        .paramLabel("TIME")
        .converters(new GoDuration())
        .defaultValue(value);
  }

  /** Sets the stream that a missing password is read from when there is no terminal. */
  void readsFrom(InputStream input) {
    in = input;
  }

  /**
   * Returns the user's credentials, or null if no user is set. Prompts for the password at most
   * once.
   */
  @Nullable Login login() {
    if (!loginRead) {
      loginRead = true;
      login = readLogin();
    }
    return login;
  }

  private @Nullable Login readLogin() {
    String name = user.get();
    if (name == null || name.isEmpty()) {
      return null;
    }
    String given = password.get();
    if (given != null && !given.isEmpty()) {
      return new Login(name, given);
    }
    int colon = name.indexOf(':');
    return colon >= 0
        ? new Login(name.substring(0, colon), name.substring(colon + 1))
        : new Login(name, PasswordInput.read("Password: ", in));
  }

  List<String> endpoints() {
    return endpoints.get();
  }

  /** Returns whether to use TLS even if no certificate files are given. */
  boolean isTls() {
    return !plain.get();
  }

  boolean isUnverified() {
    return unverified.get();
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

  Path dataDirectory() {
    return dataDirectory.get();
  }

  Duration dialTimeout() {
    return dialTimeout.get();
  }

  Duration commandTimeout() {
    return commandTimeout.get();
  }

  String format() {
    return format.get();
  }

  boolean hex() {
    return hex.get();
  }

  /** Parses durations such as 5s, 200ms or 1m30s. */
  static final class GoDuration implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      return GoText.parseDuration(text);
    }
  }

  Printer printer(Format.Answer answer, Output out) {
    return Format.named(format()).printer(answer, hex(), false, out);
  }

  Connection connection() {
    return Connection.of(this);
  }
}
