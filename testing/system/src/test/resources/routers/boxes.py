"""The programs of a guest network's router: a proxy at port 3128, a login page at 8000, and silence at 8001."""
import select
import socket
import socketserver
import threading


class Proxy(socketserver.BaseRequestHandler):
    def handle(self):
        head = b""
        while not head.endswith(b"\r\n\r\n"):
            byte = self.request.recv(1)
            if not byte:
                return
            head += byte
        host, port = head.split()[1].decode().rsplit(":", 1)
        with socket.create_connection((host, int(port)), 5) as far:
            self.request.sendall(b"HTTP/1.1 200 OK\r\n\r\n")
            other = {far: self.request, self.request: far}
            while True:
                for side in select.select(list(other), [], [])[0]:
                    data = side.recv(65536)
                    if not data:
                        return
                    other[side].sendall(data)


class Silence(socketserver.BaseRequestHandler):
    def handle(self):
        while self.request.recv(65536):
            pass


class LoginPage(Silence):
    def handle(self):
        self.request.recv(65536)
        self.request.sendall(b"HTTP/1.1 302 Found\r\nLocation: http://login.example/\r\nContent-Length: 0\r\n\r\n")
        super().handle()


for number, handler in ((3128, Proxy), (8000, LoginPage), (8001, Silence)):
    threading.Thread(target=socketserver.ThreadingTCPServer(("", number), handler).serve_forever).start()
print("ready", flush=True)
