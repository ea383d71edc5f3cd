currency: USD
prices:
  - { instanceType: m5.xlarge, pricePerHour: 0.192 }
commitments:
  - { instanceType: m5.large, count: 4, pricePerHour: 0.06, region: us-east-1 }
  - { spendPerHour: 0.07, discountPercent: 27 }
