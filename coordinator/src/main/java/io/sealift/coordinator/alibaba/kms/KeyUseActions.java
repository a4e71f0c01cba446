package io.sealift.coordinator.alibaba.kms;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import io.sealift.coordinator.alibaba.rpc.Fields;
import io.sealift.coordinator.alibaba.rpc.ProductActions;
import io.sealift.coordinator.alibaba.rpc.RpcCall;
import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.alibaba.rpc.RpcParameters;
import io.sealift.coordinator.api.agent.CiphertextBlob;
import io.sealift.protocol.KeyDescription;
import io.sealift.protocol.KeyUse;
import io.sealift.protocol.StrictJson;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/** Generates data keys, and encrypts and decrypts data. The region's agents do the work. */
record KeyUseActions(KmsServices services) {
  private static final int AES_256_BYTES = 32;
  private static final int AES_128_BYTES = 16;
  private static final int MAX_GENERATED_BYTES = 1024;
  private static final int MAX_CONTEXT_CHARACTERS = 8192;

  void addTo(ProductActions actions) {
    addGenerate(actions, "GenerateDataKey", KeyUse.Plaintext.RETURNED);
    addGenerate(actions, "GenerateDataKeyWithoutPlaintext", KeyUse.Plaintext.WITHHELD);
    actions
        .change("Encrypt", this::encrypt)
        .required("KeyId", "Plaintext")
        .honoured("EncryptionContext", "DryRun");
    actions
        .change("Decrypt", this::decrypt)
        .required("CiphertextBlob")
        .honoured("EncryptionContext", "DryRun");
    actions
        .change("ReEncrypt", this::reEncrypt)
        .required("CiphertextBlob", "DestinationKeyId")
        .honoured("SourceEncryptionContext", "DestinationEncryptionContext", "DryRun")
        .unsupported("SourceKeyId", "SourceKeyVersionId", "SourceEncryptionAlgorithm");
  }

  private void addGenerate(ProductActions actions, String name, KeyUse.Plaintext plaintext) {
    actions
        .change(name, call -> generate(call, plaintext))
        .required("KeyId")
        .honoured("KeySpec", "NumberOfBytes", "EncryptionContext", "DryRun");
  }

  private static void answerDryRun(RpcCall call) {
    if (call.isDryRun()) {
      throw new RpcException(
          412, "DryRunOperationError", "The request would have succeeded without DryRun.");
    }
  }

  private KeyDescription usable(RpcCall call, String parameter) {
    KeyDescription key = services.keyOrAlias(call, call.required(parameter));
    KmsServices.requireEnabled(key);
    return key;
  }

  private CompletionStage<Fields> generate(RpcCall call, KeyUse.Plaintext plaintext) {
    RpcParameters given = call.parameters();
    int ofSpec =
        given
                .oneOf("KeySpec", RpcException.invalid("KeySpec"), "AES_256", "AES_128")
                .equals(Optional.of("AES_128"))
            ? AES_128_BYTES
            : AES_256_BYTES;
    int bytes = given.number("NumberOfBytes", 1, MAX_GENERATED_BYTES).orElse(ofSpec);
    String context = context(given, "EncryptionContext");
    KeyDescription key = usable(call, "KeyId");
    answerDryRun(call);
    return use(
        call, key, new KeyUse.Generate(call.account(), key.keyId(), context, bytes, plaintext));
  }

  private CompletionStage<Fields> encrypt(RpcCall call) {
    String plaintext = call.required("Plaintext");
    requireBase64(plaintext);
    String context = context(call.parameters(), "EncryptionContext");
    KeyDescription key = usable(call, "KeyId");
    answerDryRun(call);
    return use(call, key, new KeyUse.Encrypt(call.account(), key.keyId(), context, plaintext));
  }

  private CompletionStage<Fields> decrypt(RpcCall call) {
    KeyUse.Sealed sealed = CiphertextBlob.parse(call.required("CiphertextBlob"));
    String context = context(call.parameters(), "EncryptionContext");
    KeyDescription key = services.key(call, sealed.keyId().value());
    KmsServices.requireEnabled(key);
    answerDryRun(call);
    return use(call, key, new KeyUse.Decrypt(call.account(), sealed, context));
  }

  private CompletionStage<Fields> reEncrypt(RpcCall call) {
    KeyUse.Sealed sealed = CiphertextBlob.parse(call.required("CiphertextBlob"));
    String context = context(call.parameters(), "SourceEncryptionContext");
    String targetContext = context(call.parameters(), "DestinationEncryptionContext");
    KeyDescription source = services.key(call, sealed.keyId().value());
    KmsServices.requireEnabled(source);
    KeyDescription target = usable(call, "DestinationKeyId");
    if (!target.region().equals(source.region())) {
      throw KmsServices.noKey(); // A region does not know the keys of other regions.
    }
    answerDryRun(call);
    return use(
        call,
        target,
        new KeyUse.ReEncrypt(call.account(), sealed, context, target.keyId(), targetContext));
  }

  private CompletionStage<Fields> use(RpcCall call, KeyDescription key, KeyUse use) {
    return services
        .keyUses()
        .ask(key.region(), use, call.trace())
        .thenApply(
            done -> {
              Fields fields =
                  new Fields()
                      .put("KeyId", done.keyId().value())
                      .put("KeyVersionId", KeyFields.version(key, done.keyVersion()))
                      .put("Plaintext", done.plaintext());
              done.blob().ifPresent(blob -> fields.put("CiphertextBlob", CiphertextBlob.of(done)));
              return fields;
            });
  }

  private static void requireBase64(String text) {
    try {
      if (Base64.getDecoder().decode(text).length > KeyUse.MAX_PLAIN_BYTES) {
        throw RpcException.invalid("Plaintext");
      }
    } catch (IllegalArgumentException e) {
      throw RpcException.invalid("Plaintext");
    }
  }

  /** Returns the encryption context in a canonical form: JSON with sorted names. */
  private static String context(RpcParameters given, String name) {
    String text = given.text(name).orElse("{}");
    if (text.length() > MAX_CONTEXT_CHARACTERS) {
      throw RpcException.invalid(name);
    }
    try {
      Map<String, String> pairs =
          StrictJson.mapper().readValue(text, new TypeReference<TreeMap<String, String>>() {});
      if (pairs == null) {
        throw RpcException.invalid(name);
      }
      return StrictJson.mapper().writeValueAsString(pairs);
    } catch (JsonProcessingException e) {
      throw RpcException.invalid(name);
    }
  }
}
