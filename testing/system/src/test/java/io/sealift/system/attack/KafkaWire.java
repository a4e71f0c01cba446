package io.sealift.system.attack;

import io.sealift.net.dial.Tunnel;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.tunnel.TunnelClient;
import io.sealift.net.tunnel.TunnelTarget;
import io.sealift.protocol.message.Endpoint;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import javax.net.ssl.SSLSocketFactory;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/** A connection to Kafka that has a certificate, but none of a client's manners. */
record KafkaWire(Socket socket) implements AutoCloseable {
  /** Opens connections with one certificate. In a tunnel, the coordinator chooses their address. */
  record Dialer(SSLSocketFactory tls, int port, Optional<Tunnel> tunnel) {
    static Dialer of(KafkaSettings kafka) {
      try (DefaultSslEngineFactory factory = new DefaultSslEngineFactory()) {
        factory.configure(new AdminClientConfig(kafka.admin()).values());
        return new Dialer(
            factory.sslContext().getSocketFactory(),
            Endpoint.parse(kafka.bootstrapServers()).port(),
            Optional.empty());
      }
    }

    Dialer through(TunnelClient tunnels) {
      return new Dialer(tls, port, Optional.of(tunnels.tunnelTo(TunnelTarget.KAFKA)));
    }

    /** Connects without TLS. */
    Socket connect(String address) throws IOException {
      if (tunnel.isEmpty()) {
        return new Socket(
            InetAddress.getLoopbackAddress(), port, InetAddress.getByName(address), 0);
      }
      SocketChannel channel = SocketChannel.open();
      try {
        var _ = tunnel.get().connect(channel);
        return channel.socket();
      } catch (IOException e) {
        channel.close();
        throw e;
      }
    }

    KafkaWire from(String address) throws IOException {
      Socket socket = tls.createSocket(connect(address), "localhost", port, true);
      socket.setSoTimeout(30_000);
      socket.setTcpNoDelay(true);
      return new KafkaWire(socket);
    }
  }

  void announce(int bytes) throws IOException {
    socket.getOutputStream().write(ByteBuffer.allocate(4).putInt(bytes).array());
  }

  RequestHeader send(ApiMessage body, int version) throws IOException {
    RequestHeader header = new RequestHeader(ApiKeys.forId(body.apiKey()), (short) version, "", 1);
    ByteBuffer bytes =
        RequestUtils.serialize(header.data(), header.headerVersion(), body, (short) version);
    ByteBuffer framed = ByteBuffer.allocate(4 + bytes.remaining()).putInt(bytes.remaining());
    socket.getOutputStream().write(framed.put(bytes).array());
    return header;
  }

  AbstractResponse ask(ApiMessage body, int version) throws IOException {
    RequestHeader header = send(body, version);
    DataInputStream input = new DataInputStream(socket.getInputStream());
    return AbstractResponse.parseResponse(
        ByteBuffer.wrap(input.readNBytes(input.readInt())), header);
  }

  /** Returns when the broker has answered a request that needs no rights. */
  KafkaWire greet() throws IOException {
    var _ = ask(new ApiVersionsRequestData(), 0);
    return this;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
