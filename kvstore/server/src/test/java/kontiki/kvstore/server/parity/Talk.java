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
import kontiki.kvstore.server.Side;
import kontiki.pki.transport.HttpsClient;
import org.jspecify.annotations.Nullable;

/** Runs one script against one server, and records the requests and responses. Not thread-safe. */
final class Talk {
  private static final int PATIENCE_SECONDS = 60;
  private static final Executor THREADS = task -> Thread.ofVirtual().start(task);

  /** A request and its response. The two servers are compared by these pairs. */
  record Line(String question, String answer) {}

  private final Side side;
  private final List<Line> lines = new ArrayList<>();
  private final List<Conversation<?, ?>> conversations = new ArrayList<>();
  private int member = 1;
  private Metadata metadata = new Metadata();

  Talk(Side side) {
    this.side = side;
  }

  /** Sends later requests to the given member. */
  Talk at(int number) {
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

  void asNobody() {
    metadata = new Metadata();
  }

  /**
   * Sends a request and records the response: a message, an error, or all messages of a finite
   * stream.
   *
   * @param question the RPC and its request, such as {@code Range key:'a' limit:2}
   * @param hidden fields whose values are random or depend on time
   * @return the last message, or null if there was none
   */
  @Nullable Message ask(String question, String... hidden) {
    List<Message> messages = new ArrayList<>();
    note(question, answer(question, messages, hidden));
    return messages.isEmpty() ? null : messages.getLast();
  }

  /** Sends a request without recording it. For requests with values specific to one server. */
  String answer(String question, String... hidden) {
    return answer(question, new ArrayList<>(), hidden);
  }

  private String answer(String question, List<Message> heard, String... hidden) {
    int space = question.indexOf(' ');
    String rpc = space < 0 ? question : question.substring(0, space);
    String request = space < 0 ? "" : question.substring(space + 1);
    List<String> answers = new ArrayList<>();
    try {
      Iterator<?> messages = call(Rpcs.named(rpc), request);
      while (messages.hasNext()) {
        heard.add((Message) messages.next());
        answers.add(Answers.text(heard.getLast(), hidden));
      }
    } catch (StatusRuntimeException e) {
      answers.add(Answers.text(e));
    }
    return String.join(" | ", answers);
  }

  /** Sends slow requests concurrently, and records the responses in the given order. */
  void together(String... questions) {
    List<CompletableFuture<String>> answers =
        Stream.of(questions)
            .map(question -> CompletableFuture.supplyAsync(() -> answer(question), THREADS))
            .toList();
    for (int i = 0; i < questions.length; i++) {
      note(questions[i], answers.get(i).join());
    }
  }

  /**
   * Sends a request to this store only, because Debian's etcd crashes on it or is too old for it.
   *
   * @param expected the response of newer etcd versions
   */
  void fact(String question, String expected) {
    if (side.isEtcd()) {
      note(question, expected);
    } else {
      ask(question);
    }
  }

  private <Q, R> Iterator<R> call(MethodDescriptor<Q, R> method, String request) {
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS);
    Q typed = Rpcs.request(method, request);
    return method.getType() == MethodType.UNARY
        ? List.of(ClientCalls.blockingUnaryCall(channel(), method, options, typed)).iterator()
        : ClientCalls.blockingServerStreamingCall(channel(), method, options, typed);
  }

  /** Records a value to compare that is not itself a response. */
  void note(String question, Object answer) {
    lines.add(new Line(shortened(question), answer.toString()));
  }

  private static String shortened(String question) {
    return question.length() <= 300
        ? question
        : question.substring(0, 200) + "... of " + question.length();
  }

  void get(String path) throws IOException, InterruptedException {
    URI address = side.endpoint(member).resolve(path);
    try (HttpsClient client = HttpsClient.createHttp1(side.identity())) {
      HttpResponse<String> response =
          client.send(HttpRequest.newBuilder(address).build(), BodyHandlers.ofString());
      note("GET " + path, response.statusCode() + " " + response.body());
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
    note("etcdctl " + String.join(" ", words), printed);
  }

  /** Opens a bidirectional stream, such as {@code Watch}. It is closed when the script finishes. */
  Conversation<?, ?> open(String rpc) {
    Conversation<?, ?> opened = Conversation.open(this, channel(), Rpcs.named(rpc));
    conversations.add(opened);
    return opened;
  }

  Channel channel() {
    return ClientInterceptors.intercept(
        side.channel(member), MetadataUtils.newAttachHeadersInterceptor(metadata));
  }

  Side side() {
    return side;
  }

  /** Puts the keys, each with a value derived from its name. */
  void fill(String... keys) {
    for (String key : keys) {
      ask("Put key:'" + key + "' value:'v-" + key + "'");
    }
  }

  /** Repeats a request until the response matches, and records only that it did. */
  void await(String what, BooleanSupplier condition) throws InterruptedException {
    Side.await(what, condition);
    note(what, true);
  }

  List<Line> lines() {
    return lines;
  }

  void close() {
    conversations.forEach(Conversation::close);
  }
}
