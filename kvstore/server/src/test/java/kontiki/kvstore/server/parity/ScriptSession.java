package kontiki.kvstore.server.parity;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.kvstore.server.ParityCluster;
import kontiki.pki.transport.HttpsClient;
import org.jspecify.annotations.Nullable;

/** Runs one script against one server, and records the requests and responses. Not thread-safe. */
final class ScriptSession {
  private static final int TIMEOUT_SECONDS = 60;
  private static final Executor THREADS = task -> Thread.ofVirtual().start(task);

  /** A request and its response. The two servers are compared by these pairs. */
  record Exchange(String request, String response) {}

  private final ParityCluster side;
  private final List<Exchange> exchanges = new ArrayList<>();
  private final List<BidiStream<?, ?>> streams = new ArrayList<>();
  private int member = 1;
  private Metadata metadata = new Metadata();

  ScriptSession(ParityCluster side) {
    this.side = side;
  }

  /** Sends later requests to the given member. */
  ScriptSession useMember(int number) {
    member = number;
    return this;
  }

  /** Replaces the metadata sent with later requests. */
  void as(String key, String value) {
    metadata = new Metadata();
    metadata.put(Metadata.Key.of(key, Metadata.ASCII_STRING_MARSHALLER), value);
  }

  void as(Metadata other) {
    metadata = other;
  }

  /** Returns the metadata that is currently sent. */
  Metadata identity() {
    return metadata;
  }

  void asAnonymous() {
    metadata = new Metadata();
  }

  /**
   * Sends a request and records the response: a message, an error, or all messages of a finite
   * stream.
   *
   * @param request the RPC and its request, such as {@code Range key:'a' limit:2}
   * @param hidden fields whose values are random or depend on time
   * @return the last message, or null if there was none
   */
  @Nullable Message send(String request, String... hidden) {
    List<Message> messages = new ArrayList<>();
    record(request, sendUnrecorded(request, messages, hidden));
    return messages.isEmpty() ? null : messages.getLast();
  }

  /** Sends a request without recording it. For requests with values specific to one server. */
  String sendUnrecorded(String request, String... hidden) {
    return sendUnrecorded(request, new ArrayList<>(), hidden);
  }

  private String sendUnrecorded(String question, List<Message> received, String... hidden) {
    int space = question.indexOf(' ');
    String rpc = space < 0 ? question : question.substring(0, space);
    String request = space < 0 ? "" : question.substring(space + 1);
    List<String> responses = new ArrayList<>();
    try {
      Iterator<?> messages = call(RpcRegistry.named(rpc), request);
      while (messages.hasNext()) {
        received.add((Message) messages.next());
        responses.add(ResponseFormatter.text(received.getLast(), hidden));
      }
    } catch (StatusRuntimeException e) {
      responses.add(ResponseFormatter.text(e));
    }
    return String.join(" | ", responses);
  }

  /** Sends slow requests concurrently, and records the responses in the given order. */
  void sendConcurrently(String... requests) {
    List<CompletableFuture<String>> responses =
        Stream.of(requests)
            .map(request -> CompletableFuture.supplyAsync(() -> sendUnrecorded(request), THREADS))
            .toList();
    for (int i = 0; i < requests.length; i++) {
      record(requests[i], responses.get(i).join());
    }
  }

  /**
   * Sends a request to this store only, because Debian's etcd crashes on it or is too old for it.
   *
   * @param expected the response of newer etcd versions
   */
  void expectFromStore(String request, String expected) {
    if (side.isEtcd()) {
      record(request, expected);
    } else {
      send(request);
    }
  }

  private <Q, R> Iterator<R> call(MethodDescriptor<Q, R> method, String request) {
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    Q typed = RpcRegistry.request(method, request);
    return method.getType() == MethodType.UNARY
        ? List.of(ClientCalls.blockingUnaryCall(channel(), method, options, typed)).iterator()
        : ClientCalls.blockingServerStreamingCall(channel(), method, options, typed);
  }

  /** Records a value to compare that is not itself a response. */
  void record(String request, Object response) {
    exchanges.add(new Exchange(truncate(request), response.toString()));
  }

  private static String truncate(String request) {
    return request.length() <= 300
        ? request
        : request.substring(0, 200) + "... of " + request.length();
  }

  void get(String path) throws IOException, InterruptedException {
    URI address = side.endpoint(member).resolve(path);
    try (HttpsClient client = HttpsClient.createHttp1(side.identity())) {
      HttpResponse<String> response =
          client.send(HttpRequest.newBuilder(address).build(), BodyHandlers.ofString());
      record("GET " + path, response.statusCode() + " " + response.body());
    }
  }

  /** Runs etcdctl and records its output. */
  void etcdctl(String input, String... words) throws IOException, InterruptedException {
    String endpoint = side.endpoint(member).toString();
    String printed =
        side.etcdctl(endpoint, input, words)
            .lines()
            // etcdctl's own log lines contain addresses and timestamps.
            .filter(line -> !line.startsWith("{\"level\""))
            .map(line -> line.replaceAll("\"(cluster_id|member_id|raft_term)\":\\d+,?", ""))
            .map(line -> line.replaceAll("\"(ClusterID|MemberID|RaftTerm)\" : \\d+", "$1"))
            .map(line -> line.replaceAll("took = [0-9.]+m?s", "took = TIME"))
            .map(line -> line.replace(endpoint, "ENDPOINT"))
            .collect(Collectors.joining("\n"));
    record("etcdctl " + String.join(" ", words), printed);
  }

  /** Opens a bidirectional stream, such as {@code Watch}. It is closed when the script finishes. */
  BidiStream<?, ?> open(String rpc) {
    BidiStream<?, ?> opened = BidiStream.open(this, channel(), RpcRegistry.named(rpc));
    streams.add(opened);
    return opened;
  }

  Channel channel() {
    return ClientInterceptors.intercept(
        side.channel(member), MetadataUtils.newAttachHeadersInterceptor(metadata));
  }

  ParityCluster side() {
    return side;
  }

  /** Puts the keys, each with a value derived from its name. */
  void fill(String... keys) {
    for (String key : keys) {
      send("Put key:'" + key + "' value:'v-" + key + "'");
    }
  }

  /** Repeats a request until the response matches, and records only that it did. */
  void await(String what, BooleanSupplier condition) throws InterruptedException {
    ParityCluster.await(what, condition);
    record(what, true);
  }

  List<Exchange> exchanges() {
    return exchanges;
  }

  void close() {
    streams.forEach(BidiStream::close);
  }
}
