package kontiki.kvstore.cli;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import kontiki.kvstore.api.pb.AuthGrpc;
import kontiki.kvstore.cli.direct.Certificates;
import kontiki.kvstore.cli.direct.DirectStore;
import kontiki.pki.ca.TextFiles;
import kontiki.pki.transport.GrpcChannels;
import kontiki.pki.transport.TlsIdentity;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints, credentials and timeouts for connecting to the store. Connections use TLS unless
 * all endpoints start with {@code http://}.
 *
 * @param endpoints at least one {@code https://HOST:PORT} or {@code http://HOST:PORT}
 * @param certificates the TLS files, or null for plaintext
 * @param login the user to authenticate as, or null to use only the client certificate
 */
public record Connection(
    List<URI> endpoints,
    @Nullable Certificates certificates,
    Duration dial,
    Duration command,
    @Nullable Login login) {

  static Connection of(GlobalOptions options) {
    Certificates certificates = certificates(options);
    var endpoints = endpoints(options.endpoints(), certificates);
    boolean plain = endpoints.stream().allMatch(one -> one.getScheme().equals("http"));
    if (certificates == null && !plain) {
      throw KvFailure.badArguments(
          "no local cluster in "
              + options.dataDirectory()
              + " to take certificates from: pass the members' CA with --cacert (and --cert and"
              + " --key if they require a client certificate), or use an http:// endpoint for a"
              + " store without TLS");
    }
    return new Connection(
        endpoints,
        plain || certificates == null ? null : readable(certificates),
        options.dialTimeout(),
        options.commandTimeout(),
        options.login());
  }

  /**
   * Returns the certificates from the flags, or else those of the local cluster, or null if there
   * are none.
   */
  private static @Nullable Certificates certificates(GlobalOptions options) {
    var given = given(options.cacert(), options.cert(), options.key(), options.isUnverified());
    if (given != null) {
      return given;
    }
    Path set = options.dataDirectory().resolve("pki/store-client");
    Path own = set.resolve("kv.crt");
    if (Files.exists(own)) {
      return new Certificates(set.resolve("ca.crt"), own, set.resolve("kv.key"), false);
    }
    if (Files.exists(options.dataDirectory().resolve("pki")) && !Files.isReadable(own)) {
      throw KvFailure.badArguments(
          "the certificates of the cluster in "
              + options.dataDirectory()
              + " are not readable by this user: try sudo, or pass --cacert, --cert and --key");
    }
    return options.isTls() ? new Certificates(null, null, null, false) : null;
  }

  private static @Nullable Certificates given(
      @Nullable Path cacert, @Nullable Path cert, @Nullable Path key, boolean unverified) {
    if ((cert == null) != (key == null)) {
      throw KvFailure.badArguments("--cert and --key must be specified together");
    }
    return cacert == null && cert == null && !unverified
        ? null
        : new Certificates(cacert, cert, key, unverified);
  }

  /** Checks that the files are readable and returns the argument. */
  private static Certificates readable(Certificates certificates) {
    Stream.of(certificates.cacert(), certificates.cert(), certificates.key())
        .filter(Objects::nonNull)
        .filter(file -> !Files.isReadable(file))
        .forEach(file -> {
          String why = Files.exists(file) ? "not readable by this user" : "no such file";
          throw KvFailure.badArguments("open " + file + ": " + why);
        });
    return certificates;
  }

  private static List<URI> endpoints(List<String> texts, @Nullable Certificates certificates) {
    String scheme = certificates == null ? "http" : "https";
    return texts.stream().map(text -> endpoint(text, scheme)).toList();
  }

  /**
   * Parses an endpoint.
   *
   * @param scheme the default scheme; as in etcdctl, a client without certificates uses plaintext
   */
  private static URI endpoint(String text, String scheme) {
    String uri = text.strip().contains("://") ? text.strip() : scheme + "://" + text.strip();
    try {
      var parsed = URI.create(uri);
      boolean known = "https".equals(parsed.getScheme()) || "http".equals(parsed.getScheme());
      if (known && parsed.getHost() != null && parsed.getPort() > 0) {
        return parsed;
      }
    } catch (IllegalArgumentException e) {
      throw KvFailure.badArguments("endpoint '" + text + "': " + e.getMessage());
    }
    throw KvFailure.badArguments("endpoint '" + text + "' is not of the form HOST:PORT");
  }

  /** Returns a copy with other endpoints and the same credentials. */
  Connection to(List<String> others) {
    return new Connection(endpoints(others, certificates), certificates, dial, command, login);
  }

  /** Returns a copy with other endpoints. Non-null TLS files replace the current ones. */
  Connection to(
      List<String> others, @Nullable Path cacert, @Nullable Path cert, @Nullable Path key) {
    Certificates mine = certificates;
    Certificates theirs =
        mine == null
            ? given(cacert, cert, key, false)
            : given(
                cacert == null ? mine.cacert() : cacert,
                cert == null ? mine.cert() : cert,
                key == null ? mine.key() : key,
                mine.unverified());
    return new Connection(
        endpoints(others, theirs), theirs == null ? null : readable(theirs), dial, command, login);
  }

  /** Returns the client's TLS identity, which is anonymous if there is no client certificate. */
  public TlsIdentity identity() {
    if (certificates == null) {
      return TlsIdentity.ofPem(null, null, null);
    }
    Path cacert = certificates.cacert();
    Path cert = certificates.cert();
    Path key = certificates.key();
    if (certificates.unverified()) {
      return TlsIdentity.believing(cert, key);
    }
    if (cacert == null) {
      return TlsIdentity.ofPem(text(cert), text(key), null);
    }
    return cert == null || key == null
        ? TlsIdentity.trusting(cacert)
        : TlsIdentity.load(cert, key, cacert);
  }

  private static @Nullable String text(@Nullable Path file) {
    try {
      return file == null ? null : TextFiles.readPem(file);
    } catch (IOException e) {
      throw KvFailure.badArguments("open " + file + ": " + e.getMessage());
    }
  }

  /** Opens a grpc-java channel, which streaming calls need. See {@link #calls}. */
  public ManagedChannel channel() {
    return GrpcChannels.open(endpoints, identity());
  }

  /** Authenticates if a user is set, and returns a channel that adds the token to every call. */
  public Channel calls(Channel channel) {
    if (login == null) {
      return channel;
    }
    String token =
        login.token(request ->
            AuthGrpc.newBlockingStub(channel)
                .withDeadlineAfter(command.toMillis(), TimeUnit.MILLISECONDS)
                .authenticate(request));
    if (token == null) {
      return channel;
    }
    var metadata = new Metadata();
    metadata.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(metadata));
  }

  /**
   * Opens the lightweight client for unary calls, which starts faster than grpc-java (see
   * docs/decisions).
   */
  Store open() {
    try {
      var store =
          certificates == null
              ? new DirectStore(endpoints, dial, command)
              : new DirectStore(endpoints, certificates, dial, command);
      if (login != null) {
        try {
          store.bearing(
              login.token(request -> store.call(AuthGrpc.getAuthenticateMethod(), request)));
        } catch (KvFailure e) {
          store.close();
          throw e;
        }
      }
      return new Direct(store);
    } catch (IOException e) {
      throw KvFailure.badArguments(String.valueOf(e.getMessage()));
    }
  }

  private record Direct(DirectStore direct) implements Store {
    @Override
    public <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
      return direct.call(method, request);
    }

    @Override
    public void close() {
      direct.close();
    }
  }
}
