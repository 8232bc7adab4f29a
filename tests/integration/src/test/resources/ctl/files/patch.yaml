metadata:
  annotations: {note: patched}
