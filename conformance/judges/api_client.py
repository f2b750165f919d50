"""A client for a kube-apiserver that a judge or a benchmark has started on loopback."""
import http.client
import json
import ssl
import threading
import time
from http import HTTPStatus

CLUSTER_WIDE = {'Node', 'Namespace', 'Queue', 'PriorityClass', 'DeviceClass', 'ResourceSlice'}
CONNECTION_ERRORS = (OSError, http.client.HTTPException)
PATIENCE = 120  # seconds for an answer, and for the end of throttling


class Refused(RuntimeError):
    pass


def plural(kind):
    name = kind.lower()
    if name.endswith('y'):
        return name[:-1] + 'ies'
    return name + ('es' if name.endswith('s') else 's')


def collection(version, kind, namespace=None):
    scope = f'/namespaces/{namespace}' if namespace and kind not in CLUSTER_WIDE else ''
    return f"/{'apis' if '/' in version else 'api'}/{version}{scope}/{plural(kind)}"


def collection_of(item):
    return collection(item['apiVersion'], item['kind'], item['metadata'].get('namespace'))


class ApiClient:
    """Thread-safe. Each thread has a connection of its own."""

    def __init__(self, port, token):
        self.port, self.token, self.is_open = int(port), token, True
        self._tls = ssl._create_unverified_context()  # the server makes its own certificate
        self._local = threading.local()

    def close(self):
        """Keeps the watches from connecting again."""
        self.is_open = False

    def connect(self, timeout):
        return http.client.HTTPSConnection('127.0.0.1', self.port, timeout=timeout, context=self._tls)

    def call(self, method, path, body=None, media_type=None, tolerate=()):
        """Returns the answer, or None for a status in `tolerate`. Raises Refused for another failure. Text is sent as it is.

        A throttled request is repeated. An eviction that a budget forbids has that status too, so its caller may tolerate 429.
        """
        media_type = media_type or ('application/strategic-merge-patch+json' if method == 'PATCH' else 'application/json')
        text = body if body is None or isinstance(body, str) else json.dumps(body)
        deadline = time.monotonic() + PATIENCE
        while True:
            status, answer = self._exchange(method, path, text and text.encode(), media_type)
            if status in tolerate:
                return None
            if status < 300:
                return json.loads(answer) if answer.startswith(b'{') else answer
            if status != HTTPStatus.TOO_MANY_REQUESTS or time.monotonic() > deadline:
                raise Refused(f'{method} {path}: {status} {answer.decode()[:600]}')
            time.sleep(1)  # the server also throttles while the storage of a new kind starts

    def _exchange(self, method, path, data, media_type):
        """Repeats a request if the server has closed an idle connection. One that times out may have arrived, and is not repeated."""
        while True:
            is_reused = getattr(self._local, 'link', None) is not None
            try:
                self._local.link = self._local.link if is_reused else self.connect(PATIENCE)
                self._local.link.request(method, path, data, {'Authorization': 'Bearer ' + self.token, 'Content-Type': media_type})
                response = self._local.link.getresponse()
                return response.status, response.read()
            except CONNECTION_ERRORS as error:
                self._local.link = None
                if not is_reused or isinstance(error, TimeoutError):
                    raise

    def create(self, item):
        return self.call('POST', collection_of(item), item)

    def apply(self, item):
        if item['kind'] == 'Node':  # as a kubelet registers it
            return self.create(item)
        path = f"{collection_of(item)}/{item['metadata']['name']}?fieldManager=judge&force=true"
        return self.call('PATCH', path, item, 'application/apply-patch+yaml')

    def list(self, version, kind, namespace=None, query=''):
        listed = self.call('GET', collection(version, kind, namespace) + query)
        return [{**item, 'apiVersion': version, 'kind': kind} for item in listed['items']]

    def answers(self, path):
        try:
            self.call('GET', path)
            return True
        except (*CONNECTION_ERRORS, Refused):
            return False

    def watch(self, path):
        """Returns the type and the object of each event. The watch begins with this call, so it sees the caller's next write."""
        return self._events(path, self._open_watch(path, ''))

    def _open_watch(self, path, version):
        link = self.connect(timeout=None)
        link.request('GET', f'{path}?watch=1&resourceVersion={version}', headers={'Authorization': 'Bearer ' + self.token})
        response = link.getresponse()
        if response.status >= 300:
            raise Refused(f'watch of {path}: {response.status} {response.read().decode()[:600]}')
        return response

    def _events(self, path, response):
        version = ''
        while self.is_open:
            try:
                for line in response or self._open_watch(path, version):
                    event = json.loads(line)
                    version = event['object']['metadata'].get('resourceVersion', '')  # an error has none, so the watch starts over
                    if event['type'] != 'ERROR':
                        yield event['type'], event['object']
            except (*CONNECTION_ERRORS, Refused, ValueError):
                time.sleep(0.5)
            response = None
