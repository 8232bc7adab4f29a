package kontiki.kvstore.cli;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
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
import kontiki.kvstore.cli.direct.ClientTlsConfig;
import kontiki.kvstore.cli.direct.UnaryKvClient;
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
 * @param credentials the user to authenticate as, or null to use only the client certificate
 */
public record KvConnectionConfig(
    List<URI> endpoints,
    @Nullable ClientTlsConfig certificates,
    Duration dialTimeout,
    Duration commandTimeout,
    @Nullable UserCredentials credentials) {

  static KvConnectionConfig of(GlobalOptions options) {
    ClientTlsConfig certificates = certificates(options);
    var endpoints = endpoints(options.endpoints(), certificates);
    boolean plain = endpoints.stream().allMatch(uri -> uri.getScheme().equals("http"));
    if (certificates == null && !plain) {
      throw KvCommandException.badArguments(
          "no local cluster in "
              + options.dataDirectory()
              + " to take certificates from: pass the members' CA with --cacert (and --cert and"
              + " --key if they require a client certificate), or use an http:// endpoint for a"
              + " store without TLS");
    }
    return new KvConnectionConfig(
        endpoints,
        plain || certificates == null ? null : checkReadable(certificates),
        options.dialTimeout(),
        options.commandTimeout(),
        options.token().isEmpty()
            ? options.credentials()
            : new UserCredentials("", "", options.token()));
  }

  /** Returns the certificates from the flags, or else the local cluster's, or else null. */
  private static @Nullable ClientTlsConfig certificates(GlobalOptions options) {
    var fromFlags =
        certificatesFromFlags(
            options.cacert(), options.cert(), options.key(), options.skipsTlsVerify());
    if (fromFlags != null) {
      return fromFlags;
    }
    Path pkiDirectory = options.dataDirectory().resolve("pki/store-client");
    Path clientCert = pkiDirectory.resolve("kv.crt");
    if (Files.exists(clientCert)) {
      return new ClientTlsConfig(
          pkiDirectory.resolve("ca.crt"), clientCert, pkiDirectory.resolve("kv.key"), false);
    }
    if (Files.exists(options.dataDirectory().resolve("pki")) && !Files.isReadable(clientCert)) {
      throw KvCommandException.badArguments(
          "the certificates of the cluster in "
              + options.dataDirectory()
              + " are not readable by this user: try sudo, or pass --cacert, --cert and --key");
    }
    return options.isTls() ? new ClientTlsConfig(null, null, null, false) : null;
  }

  private static @Nullable ClientTlsConfig certificatesFromFlags(
      @Nullable Path cacert, @Nullable Path cert, @Nullable Path key, boolean unverified) {
    if ((cert == null) != (key == null)) {
      throw KvCommandException.badArguments("--cert and --key must be specified together");
    }
    return cacert == null && cert == null && !unverified
        ? null
        : new ClientTlsConfig(cacert, cert, key, unverified);
  }

  /** Checks that the files are readable and returns the argument. */
  private static ClientTlsConfig checkReadable(ClientTlsConfig certificates) {
    Stream.of(certificates.cacert(), certificates.cert(), certificates.key())
        .filter(Objects::nonNull)
        .filter(file -> !Files.isReadable(file))
        .forEach(file -> {
          String reason = Files.exists(file) ? "not readable by this user" : "no such file";
          throw KvCommandException.badArguments("open " + file + ": " + reason);
        });
    return certificates;
  }

  private static List<URI> endpoints(List<String> texts, @Nullable ClientTlsConfig certificates) {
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
      boolean supportedScheme =
          "https".equals(parsed.getScheme()) || "http".equals(parsed.getScheme());
      if (supportedScheme && parsed.getHost() != null && parsed.getPort() > 0) {
        return parsed;
      }
    } catch (IllegalArgumentException e) {
      throw KvCommandException.badArguments("endpoint '" + text + "': " + e.getMessage());
    }
    throw KvCommandException.badArguments("endpoint '" + text + "' is not of the form HOST:PORT");
  }

  /** Returns a copy with other endpoints and the same credentials. */
  public KvConnectionConfig withEndpoints(List<String> addresses) {
    return new KvConnectionConfig(
        endpoints(addresses, certificates), certificates, dialTimeout, commandTimeout, credentials);
  }

  /** Returns a copy with other endpoints. Non-null TLS files replace the current ones. */
  public KvConnectionConfig withEndpoints(
      List<String> addresses, @Nullable Path cacert, @Nullable Path cert, @Nullable Path key) {
    ClientTlsConfig current = certificates;
    ClientTlsConfig merged =
        current == null
            ? certificatesFromFlags(cacert, cert, key, false)
            : certificatesFromFlags(
                cacert == null ? current.cacert() : cacert,
                cert == null ? current.cert() : cert,
                key == null ? current.key() : key,
                current.skipVerify());
    return new KvConnectionConfig(
        endpoints(addresses, merged),
        merged == null ? null : checkReadable(merged),
        dialTimeout,
        commandTimeout,
        credentials);
  }

  /** Returns the client's TLS identity, which is anonymous if there is no client certificate. */
  public TlsIdentity identity() {
    if (certificates == null) {
      return TlsIdentity.ofPem(null, null, null);
    }
    Path cacert = certificates.cacert();
    Path cert = certificates.cert();
    Path key = certificates.key();
    if (certificates.skipVerify()) {
      return TlsIdentity.withoutVerification(cert, key);
    }
    if (cacert == null) {
      return TlsIdentity.ofPem(readPem(cert), readPem(key), null);
    }
    return cert == null || key == null
        ? TlsIdentity.trusting(cacert)
        : TlsIdentity.load(cert, key, cacert);
  }

  private static @Nullable String readPem(@Nullable Path file) {
    try {
      return file == null ? null : TextFiles.readPem(file);
    } catch (IOException e) {
      throw KvCommandException.badArguments("open " + file + ": " + e.getMessage());
    }
  }

  /** Opens a grpc-java channel, which streaming calls need. See {@link #authenticate}. */
  public ManagedChannel channel() {
    return GrpcChannels.open(endpoints, identity());
  }

  /** Authenticates if a user is set, and returns a channel that adds the token to every call. */
  public Channel authenticate(Channel channel) {
    if (credentials == null) {
      return channel;
    }
    String token =
        credentials.authenticate(request ->
            AuthGrpc.newBlockingStub(channel)
                .withDeadlineAfter(commandTimeout.toMillis(), TimeUnit.MILLISECONDS)
                .authenticate(request));
    if (token == null) {
      return channel;
    }
    var metadata = new Metadata();
    metadata.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(metadata));
  }

  /** Opens the lightweight client, which starts faster than grpc-java (see docs/decisions). */
  public UnaryKvClient open() {
    try {
      var store = new UnaryKvClient(endpoints, certificates, dialTimeout, commandTimeout);
      if (credentials != null) {
        try {
          store.setToken(
              credentials.authenticate(
                  request -> store.call(AuthGrpc.getAuthenticateMethod(), request)));
        } catch (KvCommandException e) {
          store.close();
          throw e;
        }
      }
      return store;
    } catch (IOException e) {
      throw KvCommandException.badArguments(String.valueOf(e.getMessage()));
    }
  }
}
