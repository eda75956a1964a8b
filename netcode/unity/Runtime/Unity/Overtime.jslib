// The browser's side of BrowserSocket.cs and BrowserStorage.cs. It is ES5, which every Unity version accepts.
var OvertimeLibrary = {
  $overtime: { sockets: {}, next: 1 },

  OvertimeOpen: function (url) {
    var socket = { queue: [], state: 0, code: 0, reason: '' }; // state is SocketState
    try {
      socket.ws = new WebSocket(UTF8ToString(url), 'overtime.v1');
      socket.ws.binaryType = 'arraybuffer';
      socket.ws.onopen = function () { socket.state = 1; };
      socket.ws.onmessage = function (e) { socket.queue.push(new Uint8Array(e.data)); };
      socket.ws.onclose = function (e) { socket.state = 2; socket.code = e.code; socket.reason = e.reason; };
    } catch (error) { // such as ws:// on an https page
      socket.state = 2;
      socket.reason = error.message;
    }
    overtime.sockets[overtime.next] = socket;
    return overtime.next++;
  },

  OvertimeState: function (handle) { return overtime.sockets[handle].state; },

  OvertimeCloseCode: function (handle) { return overtime.sockets[handle].code; },

  OvertimeCloseReason: function (handle, buffer, size) {
    var reason = new TextEncoder().encode(overtime.sockets[handle].reason).subarray(0, size);
    HEAPU8.set(reason, buffer);
    return reason.length;
  },

  OvertimeSend: function (handle, message, length) {
    var ws = overtime.sockets[handle].ws;
    if (ws && ws.readyState === 1) ws.send(HEAPU8.slice(message, message + length));
  },

  // Returns the length of the next message, or -1. The message is taken only if it fits into the buffer.
  OvertimeReceive: function (handle, buffer, size) {
    var queue = overtime.sockets[handle].queue;
    var length = queue.length > 0 ? queue[0].length : -1;
    if (length >= 0 && length <= size) HEAPU8.set(queue.shift(), buffer);
    return length;
  },

  OvertimeClose: function (handle) {
    var socket = overtime.sockets[handle];
    if (socket && socket.ws) socket.ws.close(1000);
    delete overtime.sockets[handle];
  },

  // Returns the length of the value, or 0.
  OvertimeLoad: function (key, buffer, size) {
    try {
      var value = new TextEncoder().encode(localStorage.getItem(UTF8ToString(key)) || '');
      if (value.length > size) return 0;
      HEAPU8.set(value, buffer);
      return value.length;
    } catch (error) { // storage is blocked
      return 0;
    }
  },

  OvertimeSave: function (key, value) {
    try {
      localStorage.removeItem(UTF8ToString(key)); // if storage is full, the old value must not hide the file
      localStorage.setItem(UTF8ToString(key), UTF8ToString(value));
    } catch (error) {
      // The profile's file has the value too.
    }
  },
};

autoAddDeps(OvertimeLibrary, '$overtime');
mergeInto(LibraryManager.library, OvertimeLibrary);
