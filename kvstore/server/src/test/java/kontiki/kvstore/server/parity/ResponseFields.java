package kontiki.kvstore.server.parity;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.StatusRuntimeException;
import kontiki.kvstore.api.pb.ClusterGrpc;
import kontiki.kvstore.api.pb.LeaseTimeToLiveResponse;
import kontiki.kvstore.api.pb.MemberPromoteRequest;
import kontiki.kvstore.api.pb.ResponseHeader;
import org.jspecify.annotations.Nullable;

/** Extracts values from responses for use in later requests. */
final class ResponseFields {
  private ResponseFields() {}

  static ResponseHeader header(@Nullable Message response) {
    if (response == null) {
      throw new AssertionError("there was no response");
    }
    FieldDescriptor field = response.getDescriptorForType().findFieldByName("header");
    return (ResponseHeader) response.getField(field);
  }

  /** Returns the store revision after the request. */
  static long revision(@Nullable Message response) {
    return header(response).getRevision();
  }

  /** Returns the keys of a lease, sorted, because etcd returns them in any order. */
  static String keys(@Nullable Message lease) {
    if (!(lease instanceof LeaseTimeToLiveResponse known)) {
      throw new AssertionError("there was no response");
    }
    return known.getKeysList().stream().map(ByteString::toStringUtf8).sorted().toList().toString();
  }

  /** Asks the member to promote itself. */
  static String promoteSelf(ScriptSession session) {
    long self = header(session.send("Range key:'a'")).getMemberId();
    try {
      return ResponseFormatter.text(
          ClusterGrpc.newBlockingStub(session.channel())
              .memberPromote(MemberPromoteRequest.newBuilder().setID(self).build()));
    } catch (StatusRuntimeException e) {
      return ResponseFormatter.text(e);
    }
  }
}
