crossRegions: true
unpin: [only-copy]
