package kontiki.kvstore.server.takeover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParseException;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import kontiki.kvstore.api.pb.AlarmRequest;
import kontiki.kvstore.api.pb.AuthUserAddRequest;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.wal.RaftEntry;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.Identity;
import org.junit.jupiter.api.Test;

class EtcdEntryParserTest {
  private static final PutRequest PUT =
      PutRequest.newBuilder().setKey(utf8("k")).setValue(utf8("v")).build();
  private static final String MEMBER =
      "{\"id\":9,\"peerURLs\":[\"http://a:1\"],\"name\":\"m\",\"clientURLs\":[\"http://a:2\"]}";
  private static final Member PUBLISHED =
      Member.newBuilder()
          .setID(9)
          .setName("m")
          .addPeerURLs("http://a:1")
          .addClientURLs("http://a:2")
          .build();
  private static final String SNAPSHOT =
      """
      {"Root":{"Path":"/","Value":"","Children":{
        "0":{"Path":"/0","Value":"","Children":{"members":{"Children":{"f":{"Children":{
          "attributes":{"Value":"{\\"name\\":\\"m\\"}","Children":null},
          "raftAttributes":{"Value":"{\\"peerURLs\\":[\\"http://a:1\\"]}","Children":null}}}}}}},
        "1":{"Path":"/1","Value":"","Children":{"a":{"Value":"","Children":{
          "b":{"Value":"1","Children":null}}}}}}}}
      """;

  @Test
  void preservesCallerIdentity() throws IOException {
    ByteString header = message(new Field(1, 77L), new Field(2, utf8("ann")), new Field(3, 5L));
    assertThat(read(message(new Field(100, header), new Field(4, PUT.toByteString()))))
        .isEqualTo(
            new EtcdLogOperation.DataChange(
                new Command.As(new Identity("ann", 5), new Command.Put(PUT))));
    assertThat(read(message(new Field(1, 77L), new Field(4, PUT.toByteString()))))
        .isEqualTo(new EtcdLogOperation.DataChange(new Command.Put(PUT)));
  }

  @Test
  void parsesMemberAttributesOfAllVersions() throws IOException {
    EtcdLogOperation expected = new EtcdLogOperation.MemberPublished(9, "m", List.of("http://a:2"));
    ByteString request =
        message(
            new Field(1, 77L),
            new Field(2, utf8("PUT")),
            new Field(3, utf8("/0/members/9/attributes")),
            new Field(4, utf8(MEMBER)));
    assertThat(read(request)).isEqualTo(expected);
    assertThat(read(message(new Field(1, 77L), new Field(2, request)))).isEqualTo(expected);
    ByteString attributes = message(new Field(1, utf8("m")), new Field(2, utf8("http://a:2")));
    assertThat(read(message(new Field(1301, message(new Field(1, 9L), new Field(2, attributes))))))
        .isEqualTo(expected);
  }

  @Test
  void parsesMembershipChanges() throws IOException {
    WalMembershipReplayer members = new WalMembershipReplayer();
    members.apply(change(0, 9, MEMBER));
    assertThat(members.all()).containsExactly(PUBLISHED);
    assertThat(members.isSoleMember(9)).isTrue();
    members.apply(change(3, 10, "{\"id\":10,\"peerURLs\":[\"http://a:1\"]}"));
    assertThat(members.all()).as("two members have the same URL").hasSize(1);
    members.apply(change(3, 10, "{\"id\":10,\"peerURLs\":[\"http://b:1\"],\"isLearner\":true}"));
    assertThat(members.isSoleMember(9)).isFalse();
    members.apply(change(0, 10, "{\"id\":10,\"isPromote\":true}"));
    members.apply(change(2, 10, "{\"id\":10,\"peerURLs\":[\"http://c:1\"]}"));
    assertThat(members.all().getLast())
        .isEqualTo(Member.newBuilder().setID(10).addPeerURLs("http://c:1").build());
    members.apply(change(1, 9, ""));
    members.apply(change(0, 9, MEMBER));
    assertThat(members.all()).as("a removed member cannot be added again").hasSize(1);
  }

  @Test
  void parsesMembersAndV2KeysFromSnapshot() {
    EtcdV2Store store = EtcdV2Store.parse(utf8(SNAPSHOT));
    assertThat(store.members())
        .containsExactly(
            Member.newBuilder().setID(15).setName("m").addPeerURLs("http://a:1").build());
    assertThat(store.keys()).containsExactly("/1/a/b");
  }

  @Test
  void rejectsUnknownEntries() {
    assertThatThrownBy(() -> read(message(new Field(1500, utf8("")))))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("unknown to etcd 3.7 and earlier");
    assertThatThrownBy(() -> EtcdEntryParser.read(new RaftEntry(2, 1, 1, utf8("x"))))
        .isInstanceOf(IOException.class);
  }

  /** Flips bits and truncates entries, with a fixed seed. */
  @Test
  void malformedEntriesThrowOnlyDocumentedExceptions() {
    Random random = new Random(20260504);
    List<RaftEntry> entries = new ArrayList<>();
    for (int field : new int[] {2, 4, 5, 6, 7, 8, 9, 10, 100, 1100, 1104, 1203, 1301}) {
      AlarmRequest alarm = AlarmRequest.newBuilder().setMemberID(3).build();
      AuthUserAddRequest user = AuthUserAddRequest.newBuilder().setName("u").build();
      for (ByteString value :
          List.of(PUT.toByteString(), alarm.toByteString(), user.toByteString(), utf8(MEMBER))) {
        entries.add(new RaftEntry(RaftEntry.NORMAL, 1, 1, message(new Field(field, value))));
      }
    }
    entries.add(
        new RaftEntry(
            RaftEntry.CHANGE_OF_MEMBERS,
            1,
            1,
            message(new Field(2, 0L), new Field(3, 9L), new Field(4, utf8(MEMBER)))));
    int refused = 0;
    for (int round = 0; round < 20_000; round++) {
      RaftEntry entry = entries.get(random.nextInt(entries.size()));
      try {
        assertThat(
                EtcdEntryParser.read(
                    new RaftEntry(entry.type(), 1, 1, changed(entry.data(), random))))
            .isNotNull();
      } catch (IOException e) {
        refused++;
      }
      try {
        assertThat(EtcdV2Store.parse(changed(utf8(SNAPSHOT), random)).members()).hasSizeLessThan(2);
      } catch (JsonParseException e) {
        refused++;
      }
    }
    assertThat(refused).isPositive();
  }

  private static ByteString changed(ByteString data, Random random) {
    byte[] bytes =
        data.substring(0, data.size() - random.nextInt(2) * random.nextInt(data.size()))
            .toByteArray();
    for (int i = random.nextInt(3); i > 0 && bytes.length > 0; i--) {
      bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
    }
    return ByteString.copyFrom(bytes);
  }

  private static EtcdLogOperation read(ByteString data) throws IOException {
    return EtcdEntryParser.read(new RaftEntry(RaftEntry.NORMAL, 1, 1, data));
  }

  private static EtcdLogOperation change(long kind, long id, String member) throws IOException {
    return EtcdEntryParser.read(
        new RaftEntry(
            RaftEntry.CHANGE_OF_MEMBERS,
            1,
            1,
            message(new Field(2, kind), new Field(3, id), new Field(4, utf8(member)))));
  }

  /**
   * @param value a Long or a ByteString
   */
  private record Field(int number, Object value) {}

  private static ByteString message(Field... fields) {
    ByteString.Output out = ByteString.newOutput();
    CodedOutputStream message = CodedOutputStream.newInstance(out);
    try {
      for (Field field : fields) {
        if (field.value() instanceof ByteString bytes) {
          message.writeBytes(field.number(), bytes);
        } else {
          message.writeUInt64(field.number(), (Long) field.value());
        }
      }
      message.flush();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    return out.toByteString();
  }

  private static ByteString utf8(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
