package kontiki.kvstore.cli.output;

import com.google.protobuf.Message;
import java.util.List;
import kontiki.kvstore.api.pb.LeaseGrantResponse;
import kontiki.kvstore.api.pb.LeaseKeepAliveResponse;
import kontiki.kvstore.api.pb.LeaseLeasesResponse;
import kontiki.kvstore.api.pb.LeaseTimeToLiveResponse;
import kontiki.kvstore.api.pb.WatchResponse;
import kontiki.kvstore.cli.snapshot.KvHistoryHash;
import kontiki.kvstore.cli.snapshot.SnapshotStatus;

/** Prints {@code -w json} output: one document per line, with keys and values in base64. */
final class JsonPrinter extends ResponsePrinter {
  JsonPrinter(KvOutputWriter out) {
    super(out);
  }

  @Override
  void message(Message message) {
    line(new GoJsonWriter().message(message));
  }

  private void line(GoJsonWriter json) {
    out.line(json.toString());
  }

  @Override
  public void watch(WatchResponse response) {
    var json = new GoJsonWriter().open('{').name("Header").message(response.getHeader());
    json.name("Events").open('[');
    response.getEventsList().forEach(json::message);
    json.close(']').field("CompactRevision", response.getCompactRevision());
    json.name("Canceled").literal(response.getCanceled());
    line(json.name("Created").literal(response.getCreated()).close('}'));
  }

  @Override
  public void grant(LeaseGrantResponse response) {
    line(
        new GoJsonWriter()
            .open('{')
            .header(response.getHeader())
            .field("ID", response.getID())
            .field("TTL", response.getTTL())
            .name("Error")
            .string(response.getError())
            .close('}'));
  }

  @Override
  public void keepAlive(LeaseKeepAliveResponse response) {
    line(
        new GoJsonWriter()
            .open('{')
            .header(response.getHeader())
            .field("ID", response.getID())
            .field("TTL", response.getTTL())
            .close('}'));
  }

  @Override
  public void timeToLive(LeaseTimeToLiveResponse response, boolean keys) {
    var json =
        new GoJsonWriter()
            .open('{')
            .header(response.getHeader())
            .field("id", response.getID())
            .field("ttl", response.getTTL())
            .field("granted-ttl", response.getGrantedTTL())
            .name("keys");
    if (response.getKeysCount() == 0) {
      json.literal("null");
    } else {
      json.open('[');
      response.getKeysList().forEach(json::bytes);
      json.close(']');
    }
    line(json.close('}'));
  }

  @Override
  public void leases(LeaseLeasesResponse response) {
    var json = new GoJsonWriter().open('{').header(response.getHeader()).name("leases").open('[');
    response.getLeasesList().forEach(lease -> json.open('{').field("id", lease.getID()).close('}'));
    line(json.close(']').close('}'));
  }

  @Override
  public void health(List<EndpointHealth> endpoints) {
    var json = new GoJsonWriter().open('[');
    for (var health : endpoints) {
      json.open('{').name("endpoint").string(health.endpoint());
      json.name("health").literal(health.healthy());
      json.name("took").string(GoFormat.duration(health.took()));
      if (!health.error().isEmpty()) {
        json.name("error").string(health.error());
      }
      json.close('}');
    }
    line(json.close(']'));
  }

  @Override
  public void status(List<EndpointStatus> endpoints) {
    var json = new GoJsonWriter().open('[');
    for (var endpoint : endpoints) {
      json.open('{').name("Endpoint").string(endpoint.endpoint());
      json.name("Status").message(endpoint.status()).close('}');
    }
    line(json.close(']'));
  }

  @Override
  public void hash(List<EndpointHash> endpoints) {
    var json = new GoJsonWriter().open('[');
    for (var endpoint : endpoints) {
      json.open('{').name("Endpoint").string(endpoint.endpoint());
      json.name("HashKV").message(endpoint.hash()).close('}');
    }
    line(json.close(']'));
  }

  @Override
  public void snapshot(SnapshotStatus snapshot) {
    line(
        new GoJsonWriter()
            .open('{')
            .field("hash", Integer.toUnsignedLong(snapshot.hash()))
            .field("revision", snapshot.revision())
            .field("totalKey", snapshot.totalKeys())
            .field("totalSize", snapshot.totalSize())
            .close('}'));
  }

  @Override
  public void hashKv(KvHistoryHash hash) {
    line(
        new GoJsonWriter()
            .open('{')
            .field("hash", Integer.toUnsignedLong(hash.hash()))
            .field("hashRevision", hash.revision())
            .field("compactRevision", hash.compactRevision())
            .close('}'));
  }
}
