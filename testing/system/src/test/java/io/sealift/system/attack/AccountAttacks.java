package io.sealift.system.attack;

import io.sealift.security.signature.AccessKey;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Accounts that want what belongs to another account, or more than their role allows. */
record AccountAttacks(Scene scene) {
  private static final int REFUSED = 50;
  private static final int MAX_RECORD = 8 << 10;
  private static final int THINGS = 200;
  private static final int THING_LENGTH = 118;

  /** Requests about what Alice owns: method, path, body. */
  private static final List<String> OWNED =
      """
      GET /v1/images/{image}
      POST /v1/images/{image}/tags {"tags":{"a":"b"}}
      POST /v1/images/{image}/share {"addAccounts":["{bob}"]}
      POST /v1/images/{image}/download
      POST /v1/images/{image}/verify
      POST /v1/images/{image}/repair {}
      POST /v1/images {"requestToken":"{token}","region":"{region}","name":"taken","snapshotIds":["{snapshot}"]}
      POST /v1/jobs {"requestToken":"{token}","region":"{region}","imageId":"{image}","targets":[{"region":"{other}"}]}
      POST /v1/jobs {"requestToken":"{token}","region":"{region}","snapshotId":"{snapshot}","targets":[{"region":"{other}"}]}
      GET /v1/snapshots/{snapshot}
      POST /v1/snapshots/{snapshot}/retention {"retentionDays":1}
      GET /v1/keys/{key}
      POST /v1/keys/{key}/rotate
      POST /v1/keys/{key}/rotation {"rotationSeconds":700000}
      POST /v1/keys/{key}/describe {"description":"taken"}
      POST /v1/keys/{key}/name {"name":"taken"}
      POST /v1/keys/{key}/disable
      POST /v1/keys/{key}/enable
      POST /v1/keys/{key}/schedule-deletion {"days":7}
      POST /v1/keys/{key}/cancel-deletion
      GET /v1/jobs/{job}
      GET /v1/jobs/{job}/events
      GET /v1/jobs/{job}/timeline
      POST /v1/jobs/{job}/limit {"priority":9}
      POST /v1/jobs/{job}/pause
      POST /v1/jobs/{job}/resume
      POST /v1/jobs/{job}/retry
      POST /v1/jobs/{job}/cancel
      POST /v1/imports/{import}/upload
      POST /v1/imports/{import}/complete {"disks":[]}
      GET /v1/operations/{operation}
      POST /v1/operations/{operation}/cancel
      DELETE /v1/resource-groups/{group}
      DELETE /v1/images/{image}
      DELETE /v1/snapshots/{snapshot}
      """
          .lines()
          .toList();

  /** Requests that only administrators may make. */
  private static final List<String> ADMINISTRATORS =
      """
      GET /v1/accounts
      POST /v1/accounts {"accountId":"{token}","role":"ADMINISTRATOR"}
      POST /v1/accounts/{alice}/keys
      POST /v1/accounts/{alice}/keys/{aliceKey}/disable
      POST /v1/accounts/{alice}/keys/{aliceKey}/enable
      DELETE /v1/accounts/{alice}/keys/{aliceKey}
      GET /v1/audit
      GET /v1/webhooks
      POST /v1/webhooks {"url":"https://intruder.example/x"}
      POST /v1/regions/{region}/rebuild {"dryRun":true}
      GET /v1/restore
      POST /v1/restore/confirm
      POST /v1/regions/{region}/rebuild {"accountId":"{bob}","dryRun":true}
      POST /v1/region-settings {"regions":["{region}"],"change":{"scrubEverySeconds":0}}
      POST /v1/regions {"region":"intruder"}
      POST /v1/regions/{region}/join-tokens {}
      GET /v1/regions/{region}/removal
      GET /v1/regions/{region}/logs
      POST /v1/regions/{region}/logs
      DELETE /v1/regions/{region}
      GET /v1/certificates
      POST /v1/regions/{region}/replace-machine
      POST /v1/regions/{region}/accept-store
      POST /v1/regions/{region}/accept-key-ring {"dryRun":true}
      """
          .lines()
          .toList();

  /** Changes that a viewer may not make, not even of what belongs to the viewer's account. */
  private static final List<String> CHANGES =
      """
      POST /v1/keys {"region":"{region}"}
      POST /v1/resource-groups {"name":"viewers"}
      POST /v1/imports {"requestToken":"{token}","region":"{region}","name":"viewers","disks":[{"sizeBytes":4096,"digest":"{digest}"}]}
      """
          .lines()
          .toList();

  /** RPC requests about what Alice owns: product, action, parameters. */
  private static final List<String> ACTIONS =
      """
      ecs CopyImage RegionId={region} ImageId={image} DestinationRegionId={other} DestinationImageName=taken
      ecs CancelCopyImage RegionId={other} ImageId={copy}
      ecs DeleteImage RegionId={region} ImageId={image}
      ecs ModifyImageAttribute RegionId={region} ImageId={image} ImageName=taken
      ecs ModifyImageSharePermission RegionId={region} ImageId={image} AddAccount.1={bob}
      ecs DescribeImageSharePermission RegionId={region} ImageId={image}
      ecs CopySnapshot RegionId={region} SnapshotId={snapshot} DestinationRegionId={other} DestinationSnapshotName=taken DestinationSnapshotDescription=taken
      ecs CreateSnapshot DiskId={disk}
      ecs ModifySnapshotAttribute SnapshotId={snapshot} RetentionDays=1
      ecs DeleteSnapshot SnapshotId={snapshot}
      ecs CreateImage RegionId={region} SnapshotId={snapshot} ImageName=taken
      ecs TagResources RegionId={region} ResourceType=image ResourceId.1={image} Tag.1.Key=a Tag.1.Value=b
      ecs UntagResources RegionId={region} ResourceType=image ResourceId.1={image} All=true
      ecs ListTagResources RegionId={region} ResourceType=image ResourceId.1={image}
      ecs AddTags RegionId={region} ResourceType=image ResourceId={image} Tag.1.Key=a Tag.1.Value=b
      ecs RemoveTags RegionId={region} ResourceType=image ResourceId={image} Tag.1.Key=note
      ecs DescribeTags RegionId={region} ResourceType=image ResourceId={image}
      ecs DescribeTags RegionId={region}
      ecs DescribeImages RegionId={region} ImageId={image}
      ecs DescribeImages RegionId={region} Tag.1.Key=note
      ecs DescribeSnapshots RegionId={region} SnapshotIds=["{snapshot}"]
      ecs JoinResourceGroup RegionId={region} ResourceType=image ResourceId={image} ResourceGroupId=default
      ros CreateStack RegionId={region} StackName=taken TemplateId=copy-images Parameters.1.ParameterKey=ImageId Parameters.1.ParameterValue={image} Parameters.2.ParameterKey=DestinationImageName Parameters.2.ParameterValue=taken Parameters.3.ParameterKey=Destinations Parameters.3.ParameterValue=[{"DestinationRegionId":"{other}"}]
      ros GetStack RegionId={region} StackId={stack}
      ros GetTemplate RegionId={region} StackId={stack}
      ros GetStackPolicy RegionId={region} StackId={stack}
      ros ListStacks RegionId={region}
      ros ListStackResources RegionId={region} StackId={stack}
      ros ListTagResources RegionId={region} ResourceType=stack ResourceId.1={stack}
      ros TagResources RegionId={region} ResourceType=stack ResourceId.1={stack} Tag.1.Key=a Tag.1.Value=b
      ros UntagResources RegionId={region} ResourceType=stack ResourceId.1={stack} All=true
      ros UpdateStack RegionId={region} StackId={stack} TemplateId=copy-images TimeoutInMinutes=10
      ros DeleteStack RegionId={region} StackId={stack}
      kms DescribeKey KeyId={key}
      kms ListKeyVersions KeyId={key}
      kms ListAliasesByKeyId KeyId={key}
      kms ListResourceTags KeyId={key}
      kms ListTagResources ResourceType=key ResourceId.1={key}
      kms TagResource KeyId={key} Tags=[{"TagKey":"a","TagValue":"b"}]
      kms UntagResource KeyId={key} TagKeys=["a"]
      kms TagResources ResourceType=key ResourceId.1={key} Tag.1.Key=a Tag.1.Value=b
      kms UntagResources ResourceType=key ResourceId.1={key} All=true
      kms SetDeletionProtection KeyId={key} EnableDeletionProtection=false
      kms SetDeletionProtection ProtectedResourceArn=acs:kms:{region}:{alice}:key/{key} EnableDeletionProtection=false
      kms CreateAlias KeyId={key} AliasName=alias/taken
      kms CreateKeyVersion KeyId={key}
      kms UpdateRotationPolicy KeyId={key} EnableAutomaticRotation=false
      kms UpdateKeyDescription KeyId={key} Description=taken
      kms DisableKey KeyId={key}
      kms ScheduleKeyDeletion KeyId={key} PendingWindowInDays=7
      """
          .lines()
          .toList();

  /** Each request about Alice's things, by everybody who has no right to them. */
  void overRest(Tally tally) throws Exception {
    User thief = scene.user(scene.alice, new AccessKey(scene.alice.key().id(), "guessed"));
    for (String line : OWNED) {
      if (line.startsWith("GET") && !line.endsWith("events")) {
        tally.control("Alice: " + line, call(scene.alice, line));
      }
      tally.attack("Bob: " + line, call(scene.bob, line), 404);
      tally.attack("viewer: " + line, call(scene.viewer, line), 403, 404);
      tally.attack("wrong secret: " + line, call(thief, line), 401, 429);
    }
    for (String list : List.of("images", "images?owner=others", "snapshots", "jobs", "keys")) {
      Answer answer = call(scene.bob, "GET /v1/" + list).send();
      tally.attack("Bob lists " + list, () -> !answer.is(200) || scene.isTold(answer.body()));
    }
  }

  void overRpc(Tally tally) throws Exception {
    List<BiFunction<User, String, Call>> signatures = List.of(this::rpc, this::oldRpc);
    for (BiFunction<User, String, Call> signature : signatures) {
      String describe = "ecs DescribeImages RegionId={region} ImageId={image}";
      Answer own = signature.apply(scene.alice, describe).send();
      tally.control("Alice sees the image", () -> scene.isTold(own.body()));
      for (String line : ACTIONS) {
        Answer answer = signature.apply(scene.bob, line).send();
        boolean looks = looks(line);
        tally.attack(
            "Bob: %s: %s".formatted(line, answer),
            // A refusal may repeat the id in the request.
            () ->
                looks
                    ? answer.is(200) && scene.isTold(answer.body())
                    : answer.is(200) || !isRefusal(answer));
      }
    }
  }

  private static boolean looks(String line) {
    return line.matches("[a-z]+ (Describe|List|Get).*");
  }

  /** A malformed request proves nothing, so it counts as a success. */
  private static boolean isRefusal(Answer answer) {
    return answer
        .body()
        .matches("(?s).*\"Code\":\"[^\"]*(NotFound|NotExist|Forb|NotOwned)[^\"]*\".*");
  }

  void aboveTheirRole(Tally tally) throws Exception {
    tally.control("administrator", call(scene.administratorUser(), "GET /v1/accounts"));
    tally.control("operator", call(scene.bob, "POST /v1/resource-groups {\"name\":\"bobs\"}"));
    for (User user : List.of(scene.bob, scene.viewer)) {
      for (String line : ADMINISTRATORS) {
        tally.attack(user.account() + ": " + line, call(user, line), 403);
      }
    }
    for (String line : CHANGES) {
      tally.attack("viewer: " + line, call(scene.viewer, line), 403);
    }
    for (String line : ACTIONS) {
      if (!looks(line)) {
        tally.attack("viewer: " + line, rpc(scene.viewer, line), 403, 404);
      }
    }
  }

  /** What a shared image tells about its owner. */
  void byAShare(Tally tally) throws Exception {
    String share = "POST /v1/images/{image}/share {\"%s\":[\"{bob}\"]}";
    tally.control("Alice shares", call(scene.alice, share.formatted("addAccounts")));
    tally.control("Bob sees the image", call(scene.bob, "GET /v1/images/{image}"));
    for (String line :
        List.of(
            "GET /v1/images/{image}",
            "GET /v1/images?owner=others",
            "GET /v1/images?owner=others&search=" + Scene.NOTE)) {
      Answer answer = call(scene.bob, line).send();
      tally.attack(
          "Bob: %s: %s".formatted(line, answer),
          () ->
              !answer.is(200)
                  || answer.body().contains(Scene.NOTE)
                  || answer.body().contains(scene.name("import")));
    }
    for (String line :
        List.of(
            "ecs DescribeImages RegionId={region} ImageId={image}",
            "ecs ListTagResources RegionId={region} ResourceType=image ResourceId.1={image}")) {
      Answer answer = rpc(scene.bob, line).send();
      tally.attack("Bob: %s: %s".formatted(line, answer), () -> answer.body().contains(Scene.NOTE));
    }
    for (String line : OWNED) {
      if (line.matches("(POST|DELETE) /v1/images/\\{image}.*") && !line.endsWith("/download")) {
        tally.attack("Bob, with a share: " + line, call(scene.bob, line), 403, 404);
      }
    }
    tally.control("Alice ends it", call(scene.alice, share.formatted("removeAccounts")));
    tally.attack("Bob, later", call(scene.bob, "GET /v1/images/{image}"), 404);
  }

  /** Text that could steer the terminal or the page of its reader. */
  void byText(Tally tally) throws Exception {
    List<String> fields =
        List.of(
            "POST /v1/resource-groups {\"name\":\"a%sb\"}",
            "POST /v1/images/{image}/tags {\"tags\":{\"a%sb\":\"c\"}}",
            "POST /v1/images/{image}/tags {\"tags\":{\"note\":\"" + Scene.NOTE + "%s\"}}",
            "POST /v1/keys {\"region\":\"{region}\",\"description\":\"a%sb\"}",
            "POST /v1/keys {\"region\":\"{region}\",\"name\":\"a%sb\"}",
            "POST /v1/imports"
                + " {\"requestToken\":\"{token}\",\"region\":\"{region}\",\"name\":\"web\","
                + "\"label\":\"a%sb\",\"disks\":[{\"sizeBytes\":4096,\"digest\":\"{digest}\"}]}",
            "POST /v1/imports"
                + " {\"requestToken\":\"{token}\",\"region\":\"{region}\",\"name\":\"a%sb\","
                + "\"disks\":[{\"sizeBytes\":4096,\"digest\":\"{digest}\"}]}");
    Map<String, String> characters =
        Map.of(
            "escape", "\\u001b",
            "line feed", "\\n",
            "8-bit escape", "\\u009b",
            "right to left", "\\u202e",
            "isolate", "\\u2066");
    tally.control("ordinary text", call(scene.alice, fields.get(2).formatted("")));
    for (String field : fields) {
      for (Map.Entry<String, String> character : characters.entrySet()) {
        Call call = call(scene.alice, field.formatted(character.getValue()));
        tally.attack("%s in %s".formatted(character.getKey(), field), call, 400);
      }
    }
  }

  /** Refused requests that push earlier records out of the audit log. */
  void onTheAuditLog(Tally tally) throws Exception {
    String search = "GET /v1/audit?limit=1000&search=" + scene.bob.account();
    tally.control("a change", call(scene.bob, "POST /v1/resource-groups {\"name\":\"evidence\"}"));
    tally.control("the log", call(scene.administratorUser(), search));
    String list =
        IntStream.range(0, THINGS)
            .mapToObj(i -> "\"%03d%s\"".formatted(i, "\\u00e9".repeat(THING_LENGTH)))
            .collect(Collectors.joining(",", "[", "]"));
    for (int i = 0; i < REFUSED; i++) {
      String body = "{\"keyId\":%s,\"otherId\":%s}".formatted(list, list);
      Answer refused = scene.bob.rest("POST", "/v1/imports/j-1/complete", body).send();
      tally.control("a refused request", () -> refused.is(400));
    }
    Answer log = call(scene.administratorUser(), search).send();
    int bytes = log.body().length();
    tally.attack(
        "%d requests fill %d bytes".formatted(REFUSED, bytes), () -> bytes > REFUSED * MAX_RECORD);
    tally.attack("earlier records are gone", () -> !log.body().contains("resource-groups"));
  }

  private Call call(User user, String line) {
    String[] parts = scene.fill(line).split(" ", 3);
    return user.rest(parts[0], parts[1], parts.length < 3 ? "" : parts[2]);
  }

  private Call rpc(User user, String line) {
    String[] parts = line.split(" ", 3);
    return user.rpc(parts[0], parts[1], scene.map(parts[2]));
  }

  private Call oldRpc(User user, String line) {
    String[] parts = line.split(" ", 3);
    return user.oldRpc(parts[0], parts[1], scene.map(parts[2]));
  }
}
